package io.quorate.breaker;

import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.AuditedAction;
import io.quorate.recipe.Failures;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Writes the entries of one breaker for one instance and session. It compares the entries with what they should be, and
 * makes one commit at a time. Guarded by the breakers' lock.
 *
 * <p>No instance is elected to judge. Every instance judges the same entries and may commit the result, on the
 * condition that the state has not changed since. Each waits for a short time of its own first, so that they do not all
 * commit at once.
 */
final class StateSync {

    private static final Logger log = EscapingLogger.of(StateSync.class);

    /** The longest time that an instance waits before it commits a change that all can see. */
    static final long STAGGER_NANOS = Duration.ofMillis(100).toNanos();

    /** How long the backend may refuse commits before an instance stops waiting for an open state to end. */
    private static final long REFUSAL_NANOS = Duration.ofSeconds(10).toNanos();

    private static final long NOT_SET = Long.MAX_VALUE;

    private final Circuit circuit;
    private final BreakerWatch watch;
    private final Session session;
    private final Key windowKey;
    private final Permits permits;

    private boolean isCommitting;
    private boolean isWindowDue;
    private long retryNanos = Long.MIN_VALUE;
    private long refusedSinceNanos = NOT_SET;
    private long publishedSinceNanos = NOT_SET;
    private long openingNanos = NOT_SET;

    StateSync(Circuit circuit, BreakerWatch watch, Session session, BreakerEntries entries) {
        this.circuit = circuit;
        this.watch = watch;
        this.session = session;
        this.windowKey = entries.windowKey(session.id().toString());
        this.permits = new Permits(this, circuit);
    }

    /** Lets the next step publish the calls of this instance, if they have changed. */
    void publishSoon() {
        isWindowDue = true;
    }

    /** Makes the commit that the entries and the time require, if there is one. */
    void step(BreakerEntries entries, SharedState shared, long now) {
        PublishedWindow own = entries.window(windowKey);
        boolean isPublished = own != null;
        // A client with many names publishes its healthy calls only after it has seen a vote.
        boolean othersPublish =
                own != null && (!watch.hasManyNames() || OpeningDecision.mayVote(own.calls(), circuit.options()));
        publishedSinceNanos = othersPublish ? Math.min(publishedSinceNanos, now) : NOT_SET;
        if (isCommitting) {
            return;
        }
        watch.quota().settle(windowKey, isPublished);
        watch.setOwner(this, isPublished || permits.isHeld());
        if (circuit.isDue(retryNanos, now)) {
            Optional<Commit.Builder> proposal = proposal(entries, shared);
            AuditedAction action = proposal.isPresent() ? circuit.manualTransition() : null;
            proposal.or(() -> permits.removal(entries, shared))
                    .or(() -> circuit.options().enabled() ? stateChange(entries, shared, now) : Optional.empty())
                    .or(() -> windowChange(entries, shared.circuitState()))
                    .ifPresentOrElse(commit -> send(commit, action, entries), () -> refusedSinceNanos = NOT_SET);
        }
    }

    // ---------------------------------------------------------------- the state

    private Optional<Commit.Builder> proposal(BreakerEntries entries, SharedState shared) {
        return Optional.ofNullable(circuit.stateToShare()).flatMap(state -> write(entries, shared.to(state)));
    }

    private Optional<Commit.Builder> stateChange(BreakerEntries entries, SharedState shared, long now) {
        CircuitState state = shared.circuitState();
        if (shared.override() != null) {
            return circuit.isDue(entries.overrideEndsNanos(), now)
                    ? write(entries, shared.withoutOverride())
                    : Optional.empty();
        }
        if (circuit.proposal() != null) {
            return Optional.empty();
        }
        if (state.isClosed()) {
            return opening(entries, shared, now);
        }
        openingNanos = NOT_SET;
        long delay = permits.isHeld() ? 0 : STAGGER_NANOS + staggerNanos(state.epoch());
        if (state.isOpen() && circuit.isDue(circuit.waitEndsNanos() + delay, now)) {
            return write(entries, shared.to(State.HALF_OPEN));
        }
        return permits.request(entries, state, now);
    }

    /** Opens the breaker if the calls of all instances fail too often. Only an instance that votes checks that. */
    private Optional<Commit.Builder> opening(BreakerEntries entries, SharedState shared, long now) {
        CircuitBreakerOptions options = circuit.options();
        PublishedWindow own = entries.window(windowKey);
        long epoch = shared.circuitState().epoch();
        if (own == null
                || !OpeningDecision.mayVote(own.callsIn(epoch), options)
                || !OpeningDecision.mayVote(circuit.recentCalls(), options)
                || !OpeningDecision.opensForAll(voters(entries, epoch), options)) {
            openingNanos = NOT_SET;
            return Optional.empty();
        }
        openingNanos = Math.min(openingNanos, now + staggerNanos(epoch));
        // The others publish their calls within a tick. Without them, one bad instance would open the breaker for all.
        long othersNanos = options.minimumVotingInstances() == 0 ? Circuit.TICK_NANOS + STAGGER_NANOS : 0;
        return circuit.isDue(Math.max(openingNanos, publishedSinceNanos + othersNanos), now)
                ? write(entries, shared.to(State.OPEN))
                : Optional.empty();
    }

    private List<RecentCalls> voters(BreakerEntries entries, long epoch) {
        return entries.callsOfActiveInstances(epoch, calls -> OpeningDecision.mayVote(calls, circuit.options()));
    }

    private Optional<Commit.Builder> write(BreakerEntries entries, SharedState next) {
        return next.circuitState().isClosed() || watch.quota().mayOpen(entries.root())
                ? Optional.of(Commit.builder().op(entries.write(next)))
                : Optional.empty();
    }

    // ---------------------------------------------------------------- the window

    private Optional<Commit.Builder> windowChange(BreakerEntries entries, CircuitState state) {
        PublishedWindow known = entries.window(windowKey);
        // An open breaker keeps the calls that opened it, for operators.
        boolean isNeeded = circuit.pause() != CallPace.INACTIVE || (state.isOpen() && known != null);
        if (!isNeeded || !circuit.options().enabled()) {
            return Optional.ofNullable(known).map(unneeded -> Commit.builder().delete(windowKey));
        }
        if (!isWindowDue) {
            return Optional.empty();
        }
        isWindowDue = false;
        String owner = session.options().ownerName();
        PublishedWindow window = state.isClosed() || known == null
                ? new PublishedWindow(
                        state.epoch(), circuit.recentCalls(), circuit.pause(), owner, circuit.isOpenAlone())
                : new PublishedWindow(known.epoch(), known.calls(), circuit.pause(), owner, known.isOpenAlone());
        if (known == null) {
            boolean isUrgent = !state.isClosed()
                    || OpeningDecision.mayVote(window.calls(), circuit.options())
                    || entries.anyWindow(calls -> OpeningDecision.mayVote(calls, circuit.options()));
            return watch.quota().reserve(windowKey, isUrgent)
                    ? Optional.of(Commit.builder().createOwned(windowKey, window.encode()))
                    : Optional.empty();
        }
        // The exact pause matters only for permits, so steady calls through a closed breaker cost no writes.
        boolean isCurrent = window.equals(known)
                || (state.isClosed()
                        && known.epoch() == window.epoch()
                        && known.isOpenAlone() == window.isOpenAlone()
                        && known.calls().equals(window.calls()));
        // A write also shows that this instance lives beside a newer one with its name.
        return !isCurrent || (state.isClosed() && entries.seemsReplaced(windowKey))
                ? Optional.of(Commit.builder().update(windowKey, window.encode()))
                : Optional.empty();
    }

    // ---------------------------------------------------------------- commits

    private void send(Commit.Builder commit, @Nullable AuditedAction action, BreakerEntries entries) {
        isCommitting = true;
        long revision = entries.revision();
        Commit built = commit.build();
        Consumer<@Nullable Throwable> onEnd =
                failure -> watch.lock().run(() -> onCommitted(entries.root(), revision, failure));
        // The commit may fail at once, and the circuit is in the middle of a step.
        watch.lock()
                .afterRelease(() -> watch.commits()
                        .add(
                                () -> action == null ? Failures.commit(session, built) : action.commit(session, built),
                                onEnd));
    }

    private void onCommitted(Key root, long revisionBefore, @Nullable Throwable failure) {
        long now = watch.nanos();
        isCommitting = false;
        boolean hasLostARace = failure != null
                && Failures.cause(failure) instanceof CommitFailedException
                && watch.entriesOf(root).revision() != revisionBefore;
        if (failure == null || hasLostARace) {
            refusedSinceNanos = NOT_SET;
        } else {
            log.debug("A commit below {} failed: {}", root, failure.getMessage());
            refusedSinceNanos = Math.min(refusedSinceNanos, now);
            retryNanos = now + Circuit.TICK_NANOS;
        }
        circuit.step();
    }

    // ---------------------------------------------------------------- queries

    boolean isCommitting() {
        return isCommitting;
    }

    /** Returns whether the backend has refused all commits for a while, for example because it is full. */
    boolean isRefused(long now) {
        return refusedSinceNanos != NOT_SET && now - refusedSinceNanos >= REFUSAL_NANOS;
    }

    /** Returns whether an entry belongs to this instance. */
    boolean owns(Entry entry) {
        return session.id().equals(entry.owner());
    }

    Key windowKey() {
        return windowKey;
    }

    Permits permits() {
        return permits;
    }

    /** Returns a short delay that differs between instances, and between salts. */
    long staggerNanos(long salt) {
        return watch.ownShare(STAGGER_NANOS, salt);
    }
}
