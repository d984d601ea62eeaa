package io.quorate.breaker;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.QuorateListener;
import io.quorate.Subscription;
import io.quorate.breaker.CircuitBreaker.Authority;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.internal.Durations;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.Listeners;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SessionLoop;
import io.quorate.recipe.Timer;
import io.quorate.spi.Session;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The state of a shared circuit breaker in one instance: combines the shared state with the calls of this instance, and
 * publishes the resulting gate.
 *
 * <p>Any thread reads the gate. A lock guards everything else. An ordinary call does not take the lock, and no user
 * code runs under it.
 */
final class Circuit {

    private static final Logger log = EscapingLogger.of(Circuit.class);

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
    private final Listeners<CircuitBreaker.Change> listeners;
    private final SessionLoop sessions;
    /** Replaces the timer of the session while there is none. */
    private final Timer ticksWithoutSession;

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
    private @Nullable StateSync sync;

    private boolean wasInSync;
    private SharedState sharedState = SharedState.INITIAL;
    private long stateRevision;
    private long stateSeenNanos;
    private long overrideSeenNanos;
    private int ticksOver;
    private long reportedRejections;
    private @Nullable ManualOverride reportedOverride;

    Circuit(String name, Key root, RecipeContext context, CircuitBreakerOptions options, Ticker ticker) {
        this.name = name;
        this.root = root;
        this.context = context;
        this.options = options;
        this.ticker = ticker;
        String description = printable("circuit breaker '" + name + "'");
        this.listeners = lock.newListeners(description, context.callbackExecutor());
        this.sessions = new SessionLoop(context, this::locked, this::attach, failure -> tickWithoutSession());
        this.ticksWithoutSession = new Timer(context, this::locked);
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
            locked(() -> tick(now));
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
                return sync == null ? null : sync.takeProbe(now);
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
                    sharedState.circuitState().epoch(),
                    sync == null ? 0 : sync.revision(),
                    Optional.ofNullable(sharedState.override()),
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
        context.onClose(this::clientCloses);
        locked(sessions::connect);
    }

    /** Passes the age of an override on to the successor of this instance. Does not wait for the backend. */
    private CompletableFuture<Void> clientCloses() {
        locked(() -> {
            if (sync != null) {
                sync.storeOverrideAge(nanos(), TICK);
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
                if (sync != null && !next.enabled()) {
                    sync.withdraw();
                }
            }
            update();
        });
    }

    private void attach(Session session) {
        if (sync == null) {
            sessions.succeeded();
            ticksWithoutSession.cancel();
            sync = new StateSync(this, session, name, root);
            sync.begin();
            update();
        }
    }

    /** Lets time pass for the listeners while there is no session. On a closed client, only calls drive the ticks. */
    private void tickWithoutSession() {
        if (sync != null || context.isClosed()) {
            return;
        }
        ticksWithoutSession.set(TICK, () -> {
            tickWithoutSession();
            tick(nanos());
            if (context.openSession() != null) {
                // Another recipe has opened a session, so there is no reason to sit out the back-off.
                sessions.connect();
            }
        });
    }

    /** Adds a listener, which receives the current state first. */
    Subscription onChange(Consumer<? super CircuitBreaker.Change> listener) {
        return lock.call(() -> listeners.add(listener, changeFrom(gate)));
    }

    // ---------------------------------------------------------------- the shared state

    /**
     * Called when this instance has seen the shared state.
     *
     * @param createRevision the revision at which the state was created; 0 if it does not exist. It shows whether an
     *     operator has deleted the state, after which the epochs start again
     */
    void onSharedState(SharedState seen, long createRevision, long now) {
        boolean isAnotherState = createRevision != 0 && stateRevision != 0 && createRevision != stateRevision;
        boolean otherEpoch = isAnotherState
                || seen.circuitState().epoch() != sharedState.circuitState().epoch();
        stateRevision = createRevision;
        if (otherEpoch) {
            stateSeenNanos = now;
            resetWindow(now);
        }
        if (isAnotherState || seen.overrides() != sharedState.overrides()) {
            overrideSeenNanos = now;
            if (seen.override() != null && seen.override().mode() != ManualOverride.Mode.METRICS_ONLY) {
                forgetCalls(now);
            }
        }
        overrideSeenNanos = Math.min(overrideSeenNanos, now - seen.elapsed().toNanos());
        sharedState = seen;
        wasInSync = true;
        if (otherEpoch || !(seen.circuitState() instanceof CircuitState.Closed)) {
            local.reset(now);
        }
        update();
    }

    /** Called when this instance no longer sees the shared state. */
    void detached(long now) {
        if (!wasInSync) {
            update();
            return;
        }
        wasInSync = false;
        if (sharedState.circuitState() instanceof CircuitState.Open open) {
            local.openSince(open.round(), stateSeenNanos);
        } else if (sharedState.circuitState() instanceof CircuitState.HalfOpen half) {
            local.openSince(half.round(), now);
        }
        update();
    }

    /** Called when the session has ended. */
    void ended(StateSync former) {
        if (sync == former) {
            sync = null;
            detached(nanos());
            sessions.connect();
        }
    }

    /** Called once a second by the timer of the session, or by calls if there is no session. */
    void tick(long now) {
        lastTickNanos = now;
        rotate(now);
        local.advance(now, options);
        if (sync != null) {
            sync.tick(now);
        }
        evaluateAlone(now);
        update();
    }

    CallCounts counts() {
        return window.counts();
    }

    long stateSeenNanos() {
        return stateSeenNanos;
    }

    /** Returns for how long the override has held, as far as this instance knows. */
    Duration overrideAge(long now) {
        return Duration.ofNanos(now - overrideSeenNanos);
    }

    long overrideEndsNanos() {
        ManualOverride override = sharedState.override();
        return override == null
                ? Long.MAX_VALUE
                : overrideSeenNanos + Durations.capped(override.timeToLive()).toNanos();
    }

    // ---------------------------------------------------------------- decisions

    private void evaluateAlone(long now) {
        boolean shared = seesTheSharedState();
        boolean mayOpen = options.enabled()
                && sharedState.override() == null
                && local.circuitState() instanceof CircuitState.Closed;
        if (!mayOpen || (shared && !(sharedState.circuitState() instanceof CircuitState.Closed))) {
            ticksOver = 0;
            return;
        }
        if (!shared) {
            if (OpeningDecision.isOver(window.counts(), options)) {
                local.trip(now);
            }
            return;
        }
        ticksOver = requireNonNull(sync).decision().alone() ? ticksOver + 1 : 0;
        if (ticksOver >= TICKS_BEFORE_ALONE) {
            local.trip(now);
        }
    }

    private boolean seesTheSharedState() {
        return sync != null && sync.isInSync();
    }

    private void localChanged() {
        if (local.circuitState() instanceof CircuitState.Closed) {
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
            emit(new BreakerEvent.Calls(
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
        gate = decide(nanos());
        ManualOverride override = sharedState.override();
        if (!before.sameStateAs(gate) || !Objects.equals(override, reportedOverride)) {
            reportedOverride = override;
            report(changeFrom(before));
        }
    }

    private CircuitBreaker.Change changeFrom(Gate before) {
        Gate now = gate;
        return new CircuitBreaker.Change(
                name,
                before.state(),
                now.state(),
                now.authority(),
                now.epoch(),
                Optional.ofNullable(sharedState.override()));
    }

    private void report(CircuitBreaker.Change change) {
        if (context.isClosed()) {
            // Its callback executor takes no tasks.
            return;
        }
        String reason = "decided by " + change.authority()
                + change.override()
                        .map(held -> ", overridden: " + held.reason())
                        .orElse("");
        if (change.from() != change.to()) {
            lock.report(() -> log.info(
                    "Circuit breaker '{}' is {} now, and was {}; {}", name, change.to(), change.from(), reason));
        }
        listeners.notify(change);
        emit(new BreakerEvent.Changed(
                QuorateListener.Event.familyOf(name), change.from(), change.to(), change.epoch(), reason));
    }

    private void emit(BreakerEvent event) {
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
        ManualOverride override = sharedState.override();
        if (override != null && (shared || now < overrideEndsNanos())) {
            return overridden(override, shared ? Authority.CLUSTER : alone);
        }
        if (shared && !(sharedState.circuitState() instanceof CircuitState.Closed)) {
            return of(sharedState.circuitState(), Authority.CLUSTER, stateSeenNanos);
        }
        if (local.circuitState() instanceof CircuitState.Closed) {
            return of(local.circuitState(), shared ? Authority.CLUSTER : alone, now);
        }
        return of(local.circuitState(), alone, local.sinceNanos());
    }

    private Gate overridden(ManualOverride override, Authority authority) {
        return switch (override.mode()) {
            case FORCED_OPEN -> gate(Gate.Way.REJECT, State.OPEN, authority, overrideEndsNanos(), override.reason());
            case DISABLED -> gate(Gate.Way.BYPASS, State.CLOSED, authority, 0);
            case METRICS_ONLY -> gate(Gate.Way.PASS, State.CLOSED, authority, 0);
        };
    }

    private Gate of(CircuitState circuitState, Authority authority, long sinceNanos) {
        if (circuitState instanceof CircuitState.Open open) {
            return gate(Gate.Way.REJECT, circuitState.state(), authority, sinceNanos + open.waitNanos(options));
        }
        return gate(
                circuitState instanceof CircuitState.HalfOpen ? Gate.Way.PROBE : Gate.Way.PASS,
                circuitState.state(),
                authority,
                sinceNanos);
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
                sharedState.circuitState().epoch(),
                window.newest(),
                slow.isZero() ? Long.MAX_VALUE : slow.toNanos(),
                timedOneIn(window.callsOfLastSecond()),
                dueNanos,
                reason,
                sync == null);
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
