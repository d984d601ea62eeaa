package io.quorate.breaker;

import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.QuorateListener;
import io.quorate.breaker.CircuitBreaker.Authority;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.internal.Durations;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Session;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of a shared circuit breaker in one instance: combines the shared state with the calls of this instance, and
 * publishes the resulting gate.
 *
 * <p>Any thread reads the gate. A lock guards everything else. An ordinary call does not take the lock, and no user
 * code runs under it.
 */
final class Circuit {

    /** The interval at which an instance starts a new bucket, publishes its calls, and checks what depends on time. */
    static final Duration TICK = Duration.ofSeconds(1);

    private static final long TICK_NANOS = TICK.toNanos();

    /**
     * The number of calls per second that are timed at least. If there are more, a share of them represents the others.
     */
    static final int TIMED_PER_SECOND = 1000;

    private static final int MOST_PER_TIMED = 64;

    /**
     * The number of successive ticks at which an instance's calls must be too bad before it opens alone. The others may
     * notice it as well.
     */
    private static final int TICKS_BEFORE_ALONE = 2;

    private final String name;
    private final Key root;
    private final RecipeContext context;
    private final Ticker ticker;
    private final Consumer<CircuitBreaker.Change> listeners;
    private final LongAdder rejected = new LongAdder();
    private final CallSampler sampler = new CallSampler();
    private final CallbackLock lock = new CallbackLock();
    private final LocalCircuit local = new LocalCircuit(this::localChanged);

    private volatile CircuitBreakerOptions options;
    private volatile Gate gate;
    private volatile long lastTickNanos;

    private CallWindow window = new CallWindow();
    private long windowSinceNanos;

    /** The connection to the shared state, or null while there is no session. */
    private @Nullable Participation participation;

    private boolean attaching;
    private boolean inSight;
    private Agreement agreement = Agreement.INITIAL;
    private long stateRevision;
    private long phaseSeenNanos;
    private long overrideSeenNanos;
    private int ticksOver;
    private long reportedRejections;
    private @Nullable ManualOverride reportedOverride;

    Circuit(
            String name,
            Key root,
            RecipeContext context,
            CircuitBreakerOptions options,
            Ticker ticker,
            Consumer<CircuitBreaker.Change> listeners) {
        this.name = name;
        this.root = root;
        this.context = context;
        this.options = options;
        this.ticker = ticker;
        this.listeners = listeners;
        long now = nanos();
        this.lastTickNanos = now;
        this.windowSinceNanos = now;
        this.gate = decide(now);
    }

    // ---------------------------------------------------------------- calls

    Gate gate() {
        return gate;
    }

    CircuitBreakerOptions options() {
        return options;
    }

    long nanos() {
        return ticker.nanos();
    }

    /** Returns the time by which calls are timed. */
    long awakeNanos() {
        return ticker.awakeNanos();
    }

    /** Returns whether to time a call that passes a gate and is no probe. */
    boolean isTimed(Gate entered) {
        return entered.times() && sampler.picks(entered.timedOneIn());
    }

    /** Runs an overdue tick, if there is no timer for it. */
    void poke(long now) {
        if (now - lastTickNanos >= TICK_NANOS) {
            locked(() -> {
                tick(now);
                attach();
            });
        }
    }

    /** Counts a rejected call, and returns the exception for it. */
    CircuitBreakerOpenException rejection(Gate by) {
        rejected.increment();
        long now = nanos();
        if (by.authority() != Authority.CLUSTER && now >= by.dueNanos()) {
            locked(() -> tick(now));
        }
        return new CircuitBreakerOpenException(
                name, by.state(), by.authority(), by.epoch(), by.reason(), retryAfter(by, now));
    }

    /** Returns a probe, or null if there is none for this call. */
    @Nullable
    Probe takeProbe() {
        return lock.call(() -> {
            long now = nanos();
            if (gate.way() != Gate.Way.PROBE) {
                return null;
            }
            if (gate.authority() == Authority.CLUSTER) {
                return participation == null ? null : participation.takeProbe(now);
            }
            LocalCircuit.Slot slot = local.take(now, options);
            return slot == null ? null : new LocalProbe(slot);
        });
    }

    CircuitBreaker.View view() {
        if (gate.callDriven()) {
            poke(nanos());
        }
        return lock.call(() -> {
            long now = nanos();
            Gate current = gate;
            boolean passes = current.way() == Gate.Way.PASS || current.way() == Gate.Way.BYPASS;
            return new CircuitBreaker.View(
                    name,
                    current.state(),
                    current.authority(),
                    agreement.phase().epoch(),
                    participation == null ? 0 : participation.revision(),
                    Optional.ofNullable(agreement.override()),
                    window.counts(),
                    rejected.sum(),
                    passes ? Optional.empty() : Optional.of(retryAfter(current, now)));
        });
    }

    private static Duration retryAfter(Gate by, long now) {
        return by.way() == Gate.Way.PROBE ? TICK : Duration.ofNanos(Math.max(0, by.dueNanos() - now));
    }

    // ---------------------------------------------------------------- sessions and options

    void start() {
        var unused = context.onClose(this::clientCloses);
        locked(this::attach);
    }

    /** Passes the age of an override on to the successor of this instance. Does not wait for the backend. */
    private CompletableFuture<Void> clientCloses() {
        locked(() -> {
            if (participation != null) {
                participation.storeOverrideAge(nanos(), TICK);
            }
        });
        return CompletableFuture.completedFuture(null);
    }

    void reconfigure(CircuitBreakerOptions next) {
        locked(() -> {
            boolean switched = next.enabled() != options.enabled();
            long now = nanos();
            options = next;
            rotate(now);
            if (switched) {
                forgetCalls(now);
                if (participation != null && !next.enabled()) {
                    participation.withdraw();
                }
            }
            update();
        });
    }

    /** Asks for a session, if there is none. A closed client has none, and the breaker then decides alone. */
    private void attach() {
        if (attaching || participation != null) {
            return;
        }
        attaching = true;
        context.session().whenComplete((live, failure) -> locked(() -> attached(live)));
    }

    private void attached(@Nullable Session live) {
        attaching = false;
        if (live != null) {
            participation = new Participation(this, live, name, root);
            participation.begin();
        }
        if (participation == null && !context.isClosed()) {
            context.schedule(TICK, () -> locked(this::tryAgain));
        }
        update();
    }

    /** Replaces the timer of the session while there is none. */
    private void tryAgain() {
        if (participation == null) {
            tick(nanos());
            attach();
        }
    }

    // ---------------------------------------------------------------- the shared state

    /**
     * Called when this instance has seen the shared state.
     *
     * @param createRevision the revision at which the state was created; 0 if it does not exist. It shows whether an
     *     operator has deleted the state, after which the epochs start again
     */
    void agreed(Agreement seen, long createRevision, long now) {
        boolean isAnotherState = createRevision != 0 && stateRevision != 0 && createRevision != stateRevision;
        boolean otherPhase =
                isAnotherState || seen.phase().epoch() != agreement.phase().epoch();
        stateRevision = createRevision;
        if (otherPhase) {
            phaseSeenNanos = now;
            resetWindow(now);
        }
        if (isAnotherState || seen.overrides() != agreement.overrides()) {
            overrideSeenNanos = now;
            if (seen.override() != null && seen.override().mode() != ManualOverride.Mode.METRICS_ONLY) {
                forgetCalls(now);
            }
        }
        overrideSeenNanos = Math.min(overrideSeenNanos, now - seen.elapsed().toNanos());
        agreement = seen;
        inSight = true;
        if (otherPhase || !(seen.phase() instanceof Phase.Closed)) {
            local.reset(now);
        }
        update();
    }

    /** Called when this instance no longer sees the shared state. */
    void detached(long now) {
        if (!inSight) {
            update();
            return;
        }
        inSight = false;
        if (agreement.phase() instanceof Phase.Open open) {
            local.openSince(open.round(), phaseSeenNanos);
        } else if (agreement.phase() instanceof Phase.HalfOpen half) {
            local.openSince(half.round(), now);
        }
        update();
    }

    /** Called when the session has ended. */
    void ended(Participation former) {
        if (participation == former) {
            participation = null;
            detached(nanos());
            attach();
        }
    }

    /** Called once a second by the timer of the session, or by calls if there is no session. */
    void tick(long now) {
        lastTickNanos = now;
        rotate(now);
        local.advance(now, options);
        if (participation != null) {
            participation.tick(now);
        }
        judgeAlone(now);
        update();
    }

    CallCounts counts() {
        return window.counts();
    }

    long phaseSeenNanos() {
        return phaseSeenNanos;
    }

    /** Returns for how long the override has held, as far as this instance knows. */
    Duration overrideAge(long now) {
        return Duration.ofNanos(now - overrideSeenNanos);
    }

    long overrideEndsNanos() {
        ManualOverride override = agreement.override();
        return override == null
                ? Long.MAX_VALUE
                : overrideSeenNanos + Durations.capped(override.timeToLive()).toNanos();
    }

    // ---------------------------------------------------------------- decisions

    private void judgeAlone(long now) {
        boolean shared = seesTheSharedState();
        boolean mayOpen = options.enabled() && agreement.override() == null && local.phase() instanceof Phase.Closed;
        if (!mayOpen || (shared && !(agreement.phase() instanceof Phase.Closed))) {
            ticksOver = 0;
            return;
        }
        if (!shared) {
            if (OpeningDecision.isOver(window.counts(), options)) {
                local.trip(now);
            }
            return;
        }
        ticksOver = requireNonNull(participation).decision().alone() ? ticksOver + 1 : 0;
        if (ticksOver >= TICKS_BEFORE_ALONE) {
            local.trip(now);
        }
    }

    private boolean seesTheSharedState() {
        return participation != null && participation.isInStep();
    }

    private void localChanged() {
        if (local.phase() instanceof Phase.Closed) {
            // The calls that opened the circuit would open it again.
            resetWindow(nanos());
        }
        ticksOver = 0;
    }

    /** Forgets all calls, including those that are still running. */
    private void forgetCalls(long now) {
        resetWindow(now);
        local.reset(now);
    }

    private void resetWindow(long now) {
        window = new CallWindow();
        windowSinceNanos = now;
    }

    private void rotate(long now) {
        long seconds = (now - windowSinceNanos) / TICK_NANOS;
        if (seconds > 0) {
            reportCalls();
            windowSinceNanos += seconds * TICK_NANOS;
            window.advance(seconds, options.rollingWindow().toSeconds());
        }
    }

    /** Reports the calls of the second that ends. */
    private void reportCalls() {
        CallCounts counts = window.newest().counts();
        long rejections = rejected.sum() - reportedRejections;
        reportedRejections += rejections;
        if (counts.calls() + rejections > 0) {
            report(new BreakerEvent.Calls(
                    QuorateListener.Event.familyOf(name),
                    counts.calls() - counts.failures(),
                    counts.failures(),
                    counts.slow(),
                    rejections));
        }
    }

    /** Publishes the gate that follows from the present state, and reports a change. */
    void update() {
        Gate before = gate;
        Gate next = decide(nanos());
        gate = next;
        ManualOverride override = agreement.override();
        if (!before.sameStateAs(next) || !Objects.equals(override, reportedOverride)) {
            reportedOverride = override;
            CircuitBreaker.Change change = new CircuitBreaker.Change(
                    name, before.state(), next.state(), next.authority(), next.epoch(), Optional.ofNullable(override));
            lock.report(() -> listeners.accept(change));
            report(new BreakerEvent.Changed(
                    QuorateListener.Event.familyOf(name),
                    change.from(),
                    change.to(),
                    change.epoch(),
                    reasonOf(change)));
        }
    }

    /** Returns the reason of a change, for people. */
    static String reasonOf(CircuitBreaker.Change change) {
        return "decided by " + change.authority()
                + change.override()
                        .map(held -> ", overridden: " + held.reason())
                        .orElse("");
    }

    /** The callback executor of a closed client takes no events. */
    private void report(QuorateListener.Event event) {
        if (!context.isClosed()) {
            lock.report(() -> context.emit(event));
        }
    }

    private Gate decide(long now) {
        if (!options.enabled()) {
            return gate(Gate.Way.BYPASS, State.CLOSED, Authority.INSTANCE, now);
        }
        boolean shared = seesTheSharedState();
        Authority alone = shared ? Authority.INSTANCE : Authority.DETACHED;
        ManualOverride override = agreement.override();
        if (override != null && (shared || now < overrideEndsNanos())) {
            return overridden(override, shared ? Authority.CLUSTER : alone);
        }
        if (shared && !(agreement.phase() instanceof Phase.Closed)) {
            return of(agreement.phase(), Authority.CLUSTER, phaseSeenNanos);
        }
        if (local.phase() instanceof Phase.Closed) {
            return of(local.phase(), shared ? Authority.CLUSTER : alone, now);
        }
        return of(local.phase(), alone, local.sinceNanos());
    }

    private Gate overridden(ManualOverride override, Authority authority) {
        return switch (override.mode()) {
            case FORCED_OPEN -> gate(Gate.Way.REJECT, State.OPEN, authority, overrideEndsNanos(), override.reason());
            case DISABLED -> gate(Gate.Way.BYPASS, State.CLOSED, authority, 0);
            case METRICS_ONLY -> gate(Gate.Way.PASS, State.CLOSED, authority, 0);
        };
    }

    private Gate of(Phase phase, Authority authority, long sinceNanos) {
        if (phase instanceof Phase.Open open) {
            return gate(Gate.Way.REJECT, phase.state(), authority, sinceNanos + open.waitNanos(options));
        }
        return gate(
                phase instanceof Phase.HalfOpen ? Gate.Way.PROBE : Gate.Way.PASS, phase.state(), authority, sinceNanos);
    }

    private Gate gate(Gate.Way way, State state, Authority authority, long dueNanos) {
        return gate(way, state, authority, dueNanos, null);
    }

    private Gate gate(Gate.Way way, State state, Authority authority, long dueNanos, @Nullable String reason) {
        Duration slow = options.minimumResponseTime();
        return new Gate(
                way,
                state,
                authority,
                agreement.phase().epoch(),
                window.newest(),
                slow.isZero() ? Long.MAX_VALUE : slow.toNanos(),
                timedOneIn(window.callsOfLastSecond()),
                dueNanos,
                reason,
                participation == null);
    }

    /**
     * Returns the largest power of two with which {@link #TIMED_PER_SECOND} calls are still timed, if the rate stays
     * the same.
     */
    static int timedOneIn(long callsPerSecond) {
        long share = Math.min(MOST_PER_TIMED, Math.max(1, callsPerSecond / TIMED_PER_SECOND));
        return (int) Long.highestOneBit(share);
    }

    // ---------------------------------------------------------------- locking

    void locked(Runnable action) {
        lock.run(action);
    }

    /** A probe of the local circuit. */
    private final class LocalProbe implements Probe {

        private final LocalCircuit.Slot slot;

        LocalProbe(LocalCircuit.Slot slot) {
            this.slot = slot;
        }

        @Override
        public void passed() {
            locked(() -> {
                local.passed(slot, nanos(), options);
                update();
            });
        }

        @Override
        public void failed() {
            locked(() -> {
                local.failed(slot, nanos(), options);
                update();
            });
        }

        @Override
        public void release() {
            locked(() -> local.release(slot));
        }
    }
}
