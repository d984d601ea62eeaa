package io.quorate.breaker;

import io.quorate.BackendUnavailableException;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.internal.EscapingLogger;
import io.quorate.internal.StripedRandom;
import io.quorate.recipe.Failures;
import io.quorate.recipe.Timer;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Connects one instance to the shared state through one session: watches the entries, publishes the instance's calls,
 * and commits changes of the state. Guarded by the lock of the circuit; ends with the session.
 *
 * <p>No instance is elected to judge. Every instance judges the same entries and may commit the result, on the
 * condition that the state has not changed since. Each waits for a short time of its own first, so that they do not all
 * commit at once.
 */
final class StateSync {

    private static final Logger log = EscapingLogger.of(StateSync.class);

    /** The longest time that an instance waits before it commits a change that all can see. */
    static final long STAGGER_NANOS = Duration.ofMillis(100).toNanos();

    /** The longest time between two writes of an override's age. */
    private static final Duration AGE_INTERVAL = Duration.ofSeconds(10);

    private final Circuit circuit;
    private final Session session;
    private final String name;
    private final Key root;
    private final BreakerEntries entries;
    private final Permits permits;
    private final Key windowKey;

    private @Nullable Watch watch;
    private Subscription states = () -> {};
    private final Timer ticks;
    private final Timer alarm;
    private long alarmNanos = Long.MAX_VALUE;
    private boolean inSync;
    private boolean ended;
    private boolean committing;
    private boolean publishing;
    private boolean hasWarned;

    /** The epoch in which the calls fail too often; -1 if they do not. */
    private long overEpoch = -1;

    private long overSinceNanos;

    StateSync(Circuit circuit, Session session, String name, Key root) {
        this.circuit = circuit;
        this.session = session;
        this.ticks = new Timer(session, circuit::locked);
        this.alarm = new Timer(session, circuit::locked);
        this.name = name;
        this.root = root;
        this.entries = new BreakerEntries(root);
        this.windowKey = entries.windowKey(session.id().toString());
        this.permits = new Permits(this, entries);
    }

    // ---------------------------------------------------------------- life

    void begin() {
        states = session.onState(state -> circuit.locked(() -> sessionIs(state)));
        if (session.state().isTerminal()) {
            sessionIs(session.state());
            return;
        }
        watchAgain();
        // Each instance ticks at a moment of its own, so that they do not all publish at once.
        tickAfter(Duration.ofNanos(ownShare(Circuit.TICK.toNanos(), 0)));
    }

    /** Removes the calls that this instance has published, and returns its probes. */
    void withdraw() {
        permits.releaseAll();
        if (entries.window(windowKey) != null || publishing) {
            commit(Commit.builder().delete(windowKey).build(), result -> {});
        }
    }

    private void sessionIs(SessionState state) {
        if (ended) {
            return;
        }
        if (state.isTerminal()) {
            end();
            circuit.ended(this);
        } else if (state == SessionState.SUSPENDED) {
            // The next batch brings the instance back in sync. It comes after the reconnection even if nothing has
            // changed.
            inSync = false;
            circuit.detached(nanos());
        }
    }

    private void end() {
        ended = true;
        inSync = false;
        states.close();
        ticks.cancel();
        alarm.cancel();
        if (watch != null) {
            watch.close();
        }
    }

    private void watchAgain() {
        try {
            watch = session.watch(root, Watch.Scope.SUBTREE, new WatchListener() {
                @Override
                public void onBatch(WatchBatch batch) {
                    circuit.locked(() -> applied(batch));
                }

                @Override
                public void onEnd(QuorateException cause) {
                    circuit.locked(() -> watchEnded(cause));
                }
            });
        } catch (QuorateException e) {
            // The next tick tries again. A session that has ended reports that itself.
            if (!hasWarned && e instanceof BackendUnavailableException) {
                hasWarned = true;
                log.warn("Circuit breaker '{}' decides alone until it gets a watch: {}", name, e.getMessage());
            }
        }
    }

    private void watchEnded(QuorateException cause) {
        watch = null;
        if (!ended && inSync) {
            inSync = false;
            log.warn("Circuit breaker '{}' decides alone for a while: {}", name, cause.getMessage());
            circuit.detached(nanos());
        }
    }

    // ---------------------------------------------------------------- events

    private void applied(WatchBatch batch) {
        if (ended) {
            return;
        }
        long now = nanos();
        entries.apply(batch, now);
        SharedState seen = entries.sharedState();
        if (seen == null) {
            if (inSync || batch.initial()) {
                log.warn(
                        "Circuit breaker '{}' decides alone, because this version does not understand its shared state",
                        name);
            }
            inSync = false;
            circuit.detached(now);
            return;
        }
        inSync = session.state() == SessionState.CONNECTED;
        Entry state = entries.state();
        circuit.onSharedState(seen, state == null ? 0 : state.createRevision(), now);
        progress(now, false);
        circuit.update();
    }

    private void tickAfter(Duration delay) {
        ticks.set(delay, () -> {
            tickAfter(Circuit.TICK);
            circuit.tick(nanos());
        });
    }

    void tick(long now) {
        if (watch == null) {
            watchAgain();
        }
        if (inSync && options().enabled()) {
            boolean changing = progress(now, true);
            if (!changing) {
                publish();
                storeOverrideAge(now, AGE_INTERVAL);
            }
        }
        if (inSync) {
            removeLeftovers();
        }
    }

    /**
     * Stores how long the override has held, if the stored age is behind by the given time. Otherwise each replacement
     * of all instances would start its time again.
     */
    void storeOverrideAge(long now, Duration behind) {
        SharedState seen = entries.sharedState();
        if (inSync && seen != null && seen.override() != null) {
            Duration age = circuit.overrideAge(now);
            if (age.minus(seen.elapsed()).compareTo(behind) >= 0) {
                commitState(seen.withElapsed(age));
            }
        }
    }

    /** Removes entries of this instance that it has given up, but whose removal the backend has refused. */
    private void removeLeftovers() {
        permits.removeLeftovers();
        if (!options().enabled() && entries.window(windowKey) != null) {
            commit(Commit.builder().delete(windowKey).build(), result -> {});
        }
    }

    /** Does what the entries and the time require. Returns whether a change of the state is under way. */
    private boolean progress(long now, boolean atTick) {
        SharedState seen = entries.sharedState();
        if (!inSync || seen == null || !options().enabled()) {
            return false;
        }
        if (seen.override() != null) {
            permits.releaseAll();
            return now >= circuit.overrideEndsNanos()
                    ? commitState(seen.withoutOverride())
                    : wakeUp(circuit.overrideEndsNanos(), now);
        }
        if (seen.circuitState() instanceof CircuitState.HalfOpen half) {
            Optional<CircuitState.Trigger> completion =
                    half.completion(options().permittedProbes());
            if (completion.isPresent()) {
                return trigger(seen, completion.get());
            }
            permits.progress(half, now);
            return false;
        }
        permits.releaseAll();
        if (seen.circuitState() instanceof CircuitState.Open open) {
            long due = circuit.stateSeenNanos() + open.waitNanos(options()) + ownShare(STAGGER_NANOS, open.epoch());
            return now >= due ? trigger(seen, new CircuitState.WaitOver()) : wakeUp(due, now);
        }
        return evaluate(seen, now, atTick);
    }

    /**
     * Opens the breaker if the calls of all instances fail too often, but a moment after this instance has seen that
     * first.
     */
    private boolean evaluate(SharedState seen, long now, boolean atTick) {
        OpeningDecision decision = decision();
        if (!decision.forAll()) {
            overEpoch = -1;
            return false;
        }
        if (overEpoch != seen.circuitState().epoch()) {
            overEpoch = seen.circuitState().epoch();
            overSinceNanos = now;
        }
        long due = overSinceNanos;
        if (decision.isPreliminary()) {
            // The others publish their calls within a tick. Without them, one bad instance would open the breaker for
            // all.
            due += Circuit.TICK.toNanos() + STAGGER_NANOS;
        } else if (!atTick) {
            // Each instance has its ticks at a moment of its own already.
            due += ownShare(STAGGER_NANOS, overEpoch);
        }
        return now >= due ? trigger(seen, new CircuitState.ThresholdCrossed()) : wakeUp(due, now);
    }

    OpeningDecision decision() {
        SharedState seen = entries.sharedState();
        long epoch = seen == null ? 0 : seen.circuitState().epoch();
        PublishedWindow own =
                new PublishedWindow(epoch, circuit.counts(), session.options().ownerName());
        List<CallCounts> others =
                entries.countsOfOthers(windowKey, own, counts -> OpeningDecision.votes(counts, options()));
        return OpeningDecision.of(own.counts(), others, options());
    }

    /** Checks the entries again at the given time. Returns false, because no change is under way. */
    boolean wakeUp(long dueNanos, long now) {
        if (dueNanos < alarmNanos) {
            alarmNanos = dueNanos;
            alarm.set(Duration.ofNanos(Math.max(0, dueNanos - now)), this::alarmRings);
        }
        return false;
    }

    private void alarmRings() {
        alarmNanos = Long.MAX_VALUE;
        if (!ended) {
            progress(nanos(), false);
            circuit.update();
        }
    }

    // ---------------------------------------------------------------- commits

    private void publish() {
        if (publishing || !(entries.circuitState() instanceof CircuitState.Closed circuitState)) {
            return;
        }
        PublishedWindow window = new PublishedWindow(
                circuitState.epoch(), circuit.counts(), session.options().ownerName());
        PublishedWindow known = entries.window(windowKey);
        Commit.Builder change = Commit.builder();
        if (window.counts().calls() == 0) {
            if (known == null) {
                return;
            }
            change.delete(windowKey);
        } else if (known == null) {
            change.createOwned(windowKey, window.encode());
        } else if (!window.equals(known)) {
            change.update(windowKey, window.encode());
        } else if (entries.seemsReplaced(windowKey)) {
            // The write shows that this instance lives beside the newer one with its name.
            change.update(windowKey, known.encode());
        } else {
            return;
        }
        publishing = true;
        commit(change.build(), result -> publishing = false);
    }

    private boolean trigger(SharedState seen, CircuitState.Trigger trigger) {
        return commitState(next(seen, trigger));
    }

    /** Returns the shared state after a trigger. */
    SharedState next(SharedState seen, CircuitState.Trigger trigger) {
        return seen.with(
                CircuitState.next(seen.circuitState(), trigger, options().permittedProbes()));
    }

    private boolean commitState(SharedState next) {
        return commitState(next, null, failure -> {});
    }

    /**
     * Commits a change of the shared state, together with another operation.
     *
     * @return whether the commit is under way; there is only one at a time
     */
    boolean commitState(SharedState next, @Nullable Op together, Consumer<@Nullable Throwable> onEnd) {
        if (committing || ended) {
            return false;
        }
        committing = true;
        Commit.Builder change = Commit.builder();
        Entry expected = entries.state();
        change.op(
                expected == null
                        ? new Op.Create(entries.stateKey(), next.encode(), Op.Lifetime.PERSISTENT)
                        : new Op.Update(entries.stateKey(), next.encode(), expected.modRevision()));
        if (together != null) {
            change.op(together);
        }
        commit(change.build(), failure -> {
            committing = false;
            onEnd.accept(failure);
        });
        return true;
    }

    /** Commits. After a failure, the next batch or tick tries again if the change still makes sense. */
    void commit(Commit commit, Consumer<@Nullable Throwable> onEnd) {
        long seenRevision = entries.revision();
        Failures.commit(session, commit)
                .whenComplete((done, failure) -> circuit.locked(() -> {
                    onEnd.accept(failure);
                    if (failure != null) {
                        log.debug("A commit of circuit breaker '{}' failed: {}", name, failure.getMessage());
                    }
                    // A batch that arrived in the meantime could not act. After a failure without a new batch, the same
                    // commit would fail again.
                    if (!ended && (failure == null || entries.revision() > seenRevision)) {
                        progress(nanos(), false);
                        circuit.update();
                    }
                }));
    }

    // ---------------------------------------------------------------- queries

    /** Returns whether an entry belongs to this instance. */
    boolean owns(Entry entry) {
        return session.id().equals(entry.owner());
    }

    /** Returns whether this instance sees the shared state as it is now. */
    boolean isInSync() {
        return inSync;
    }

    long revision() {
        return entries.revision();
    }

    @Nullable
    Probe takeProbe(long now) {
        return entries.circuitState() instanceof CircuitState.HalfOpen half ? permits.take(half, now) : null;
    }

    CircuitBreakerOptions options() {
        return circuit.options();
    }

    Circuit circuit() {
        return circuit;
    }

    long nanos() {
        return circuit.nanos();
    }

    /** Returns a number below the limit that differs between instances, and between salts. */
    long ownShare(long limit, long salt) {
        return Math.floorMod(StripedRandom.mixed(session.id().value() * 0x9E3779B97F4A7C15L + salt), limit);
    }
}
