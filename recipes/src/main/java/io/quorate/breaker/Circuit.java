package io.quorate.breaker;

import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.Subscription;
import io.quorate.breaker.CircuitBreaker.Authority;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.recipe.AuditedAction;
import io.quorate.recipe.Timer;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of a shared circuit breaker in one instance: combines the shared state with the calls of this instance, and
 * publishes the resulting gate. Each event changes a field and then runs {@link #step()}.
 *
 * <p>Any thread reads the gate. The breakers' lock guards everything else. A call through a closed breaker takes that
 * lock only to open it, or after an idle time. No user code runs under it.
 */
final class Circuit {

    /** The interval at which an active instance publishes and reports its calls. */
    static final Duration TICK = Duration.ofSeconds(1);

    static final long TICK_NANOS = TICK.toNanos();

    private static final long NEVER = Long.MAX_VALUE;

    private final String name;
    private final BreakerEntries noEntries;
    private final BreakerWatch watch;
    private final CallbackLock lock;
    private final Runnable onUse;
    private final CircuitReports reports;
    private final LocalCircuit local = new LocalCircuit();
    private final CallPace pace = new CallPace();
    private final LongAdder rejected = new LongAdder();

    private volatile CircuitBreakerOptions options;
    private volatile Gate gate;

    /** See {@link #switchedNanos()}. */
    private volatile long switchedNanos = Long.MIN_VALUE;

    // The calls of this instance.
    private CallWindow window;
    private CallTotals outsideWindow = CallTotals.NONE;
    private CallTotals reported = CallTotals.NONE;
    private int timedOneIn = 1;
    private int pause = CallPace.INACTIVE;

    /** The calls that opened the local circuit. They remain the vote of this instance until it closes. */
    private RecentCalls openedBy = RecentCalls.NONE;

    /** Whether those calls are from a time without the backend, and no probe has confirmed them since. */
    private boolean isVoteStale;

    // The timer. An idle breaker has no ticks.
    private Timer timer;
    private volatile long tickNanos = NEVER;
    private volatile long stepNanos = NEVER;

    // The shared state, as last seen.
    private @Nullable Session session;
    private @Nullable StateSync sync;
    private boolean hasAdopted;
    private boolean isShared;
    private SharedState shared = SharedState.INITIAL;
    private long stateCreateRevision;
    private long stateSinceNanos;
    private long overrideEndsNanos;

    /** A state that this instance has entered and has yet to share. Until then, the local circuit decides. */
    private @Nullable State proposal;

    /** The shared state before a manual transition, until that is shared. Even the same state needs a new epoch. */
    private @Nullable CircuitState beforeTransition;

    /** Whether this instance has found an abandoned state at its start, and tests it without a permit. */
    private boolean testsAbandonedState;

    /**
     * Creates a circuit, which its first step connects.
     *
     * @param onUse runs under the lock when calls begin and end, and when the options change
     */
    Circuit(String name, Key root, BreakerWatch watch, CircuitBreakerOptions options, Runnable onUse) {
        this.name = name;
        this.noEntries = new BreakerEntries(root);
        this.watch = watch;
        this.lock = watch.lock();
        this.options = options;
        this.onUse = onUse;
        this.reports = new CircuitReports(name, watch.context(), lock);
        this.timer = watch.newTimer();
        this.window = new CallWindow(options);
        this.gate = decide(watch.nanos());
    }

    // ---------------------------------------------------------------- calls, on any thread

    Gate gate() {
        return gate;
    }

    /** Returns the gate for a call. Starts the ticks of an idle breaker, and does the work of a missing timer. */
    Gate gateForCall() {
        Gate current = gate;
        if (current.callDriven() && (tickNanos == NEVER || watch.nanos() >= stepNanos)) {
            return lock.call(() -> {
                startTicks(watch.nanos());
                step();
                return gate;
            });
        }
        return current;
    }

    /** Opens the breaker for this instance, if its calls fail too often now. */
    void judge(Gate current) {
        if (current.override() == null
                && OpeningDecision.opensAlone(current.window().read(options), options)) {
            lock.run(this::step);
        }
    }

    void countRejection() {
        rejected.increment();
    }

    /** Returns a probe, or null if there is none for a call that has seen the given gate. */
    Trial.@Nullable Probe takeProbe(Gate seen) {
        return lock.call(() -> {
            if (gate.way() != Gate.Way.PROBE || !seen.countsIn(gate)) {
                return null;
            }
            long now = watch.nanos();
            Trial.Probe probe = gate.authority() == Authority.CLUSTER
                    ? requireNonNull(sync).permits().takeProbe(shared.circuitState(), now)
                    : local.takeProbe(probes(), now, options);
            if (probe != null) {
                step();
            }
            return probe;
        });
    }

    void endProbe(Trial.Probe probe, Gate entered, boolean hasFailed, boolean isSlow) {
        lock.run(() -> {
            long now = watch.nanos();
            startTicks(now);
            outsideWindow = outsideWindow.plus(new CallTotals(hasFailed ? 0 : 1, hasFailed ? 1 : 0, isSlow ? 1 : 0, 0));
            if (probe.end(hasFailed, isSlow, now) && entered.countsIn(gate) && gate.override() == null) {
                onRecovered(now);
            }
            step();
        });
    }

    void releaseProbe(Trial.Probe probe) {
        lock.run(() -> {
            probe.release();
            step();
        });
    }

    /** Returns the awake time at which the breaker last began or ceased to let all calls pass, by its own decision. */
    long switchedNanos() {
        return switchedNanos;
    }

    // ---------------------------------------------------------------- the user's other methods, on any thread

    CircuitBreakerOptions options() {
        return options;
    }

    State state() {
        if (gate.callDriven() && watch.nanos() >= stepNanos) {
            lock.run(this::step);
        }
        return gate.state();
    }

    CircuitBreaker.View view() {
        return lock.call(() -> {
            State state = state();
            if (tickNanos == NEVER) {
                window.advance(watch.nanos());
            }
            return new CircuitBreaker.View(
                    name,
                    state,
                    gate.authority(),
                    gate.epoch(),
                    watch.revision(),
                    Optional.ofNullable(gate.override()),
                    window.read(options).counts(),
                    rejected.sum(),
                    gate.isClosed() ? Optional.empty() : Optional.of(retryAfter(gate)));
        });
    }

    Duration retryAfter(Gate by) {
        return by.state() == State.HALF_OPEN ? TICK : Duration.ofNanos(Math.max(0, by.dueNanos() - watch.nanos()));
    }

    void reconfigure(CircuitBreakerOptions next) {
        lock.run(() -> {
            CircuitBreakerOptions before = options;
            options = next;
            if (next.enabled() != before.enabled()) {
                forgetCalls(watch.nanos());
            } else if (next.slidingWindowType() != before.slidingWindowType()
                    || next.slidingWindowSize() != before.slidingWindowSize()) {
                replaceWindow();
            }
            onUse.run();
            step();
        });
    }

    void transitionTo(State next) {
        lock.run(() -> {
            long now = watch.nanos();
            forgetCalls(now);
            local.moveTo(next, now);
            proposal = next;
            beforeTransition = shared.circuitState();
            onUse.run();
            step();
            switchedNanos = Long.MIN_VALUE;
        });
    }

    /** Adds a listener, which receives the current state first. */
    Subscription onChange(Consumer<? super CircuitBreaker.Change> listener) {
        return lock.call(() -> reports.addListener(listener, gate));
    }

    // ---------------------------------------------------------------- steps, under the lock

    /** Does what the entries, the calls and the time require, and publishes the gate. Idempotent. */
    void step() {
        long now = watch.nanos();
        BreakerEntries entries = watch.entriesOr(noEntries);
        followSession(entries);
        if (now >= stepNanos) {
            stepNanos = NEVER;
        }
        if (now >= tickNanos) {
            tick(now);
        }
        SharedState seen = watch.isCurrent() ? entries.sharedState() : null;
        followSharedState(entries, seen, now);
        advanceLocalCircuit(now);
        if (sync != null && seen != null) {
            if (sync.permits().advance(entries, seen, now)) {
                onRecovered(now);
            }
            sync.step(entries, seen, now);
        }
        stepAt(Math.min(tickNanos, local.dueNanos(options)));
        Gate before = gate;
        Gate after = decide(now);
        if (before.isClosed() != after.isClosed()) {
            switchedNanos = watch.awakeNanos();
        }
        gate = after;
        reports.onGate(before, after);
    }

    /** Returns whether a time has come. If not, schedules a step for it. */
    boolean isDue(long dueNanos, long now) {
        if (now < dueNanos) {
            stepAt(dueNanos);
        }
        return now >= dueNanos;
    }

    /** Schedules a step for the given time or earlier. On a closed client, the next call runs it. */
    void stepAt(long dueNanos) {
        if (dueNanos < stepNanos) {
            stepNanos = dueNanos;
            if (!watch.context().isClosed()) {
                timer.set(Duration.ofNanos(dueNanos - watch.nanos()), () -> {
                    stepNanos = NEVER;
                    step();
                });
            }
        }
    }

    private void followSession(BreakerEntries entries) {
        if (session != watch.session()) {
            session = watch.session();
            sync = session == null ? null : new StateSync(this, watch, session, entries);
            timer.cancel();
            timer = watch.newTimer();
            stepNanos = NEVER;
        }
    }

    private void startTicks(long now) {
        if (tickNanos == NEVER) {
            // Each instance ticks at a moment of its own, so that they do not all publish at once.
            tickNanos = now + 1 + watch.ownShare(TICK_NANOS, name.hashCode());
            window.advance(now);
            onUse.run();
        }
    }

    private void tick(long now) {
        window.addHangingCalls(watch.awakeNanos(), gate);
        window.advance(now);
        CallTotals totals = outsideWindow.plus(window.totals()).plus(new CallTotals(0, 0, 0, rejected.sum()));
        CallTotals calls = totals.minus(reported);
        reported = totals;
        if (!calls.equals(CallTotals.NONE)) {
            pace.onCalls(now);
            reports.onCalls(calls);
        }
        timedOneIn = CallSampler.timedOneIn(calls.succeeded() + calls.failed());
        pause = pace.pause(now);
        if (sync != null) {
            sync.publishSoon();
        }
        tickNanos = now + TICK_NANOS;
        if (pause == CallPace.INACTIVE && !window.hasRunningCalls() && shared.override() == null) {
            tickNanos = NEVER;
            onUse.run();
        }
    }

    // ---------------------------------------------------------------- the shared state

    /**
     * Adopts the shared state, or continues alone from the last one.
     *
     * @param seen null if the watch is not current, or this version does not understand the state
     */
    private void followSharedState(BreakerEntries entries, @Nullable SharedState seen, long now) {
        boolean wasShared = isShared;
        if (seen != null) {
            adopt(entries, seen, now);
        }
        CircuitState state = shared.circuitState();
        isShared = seen != null && sync != null && (state.isClosed() || !sync.isRefused(now));
        if (isShared) {
            isVoteStale |= !wasShared && local.circuitState().isHalfOpen();
            if (stateToShare() == null && !requireNonNull(sync).isCommitting()) {
                beforeTransition = null;
                // Probes without a permit continue until they have a result, or the others have closed.
                if (proposal == State.HALF_OPEN && state.isClosed()) {
                    forgetCalls(now);
                } else if (proposal != State.HALF_OPEN) {
                    proposal = null;
                }
            }
            if (proposal == null && !state.isClosed()) {
                local.moveTo(State.CLOSED, now);
            }
        } else if (wasShared) {
            if (proposal == null && !state.isClosed()) {
                local.continueFrom(new CircuitState(State.OPEN, 0, state.round()), stateSinceNanos);
            }
            proposal = null;
        }
    }

    private void adopt(BreakerEntries entries, SharedState seen, long now) {
        // The epochs start again after the state was deleted.
        boolean isAnotherEntry = stateCreateRevision != 0 && stateCreateRevision != entries.stateCreateRevision();
        CircuitState before = shared.circuitState();
        CircuitState after = seen.circuitState();
        if (isAnotherEntry || after.epoch() != before.epoch()) {
            // If this instance has opened first, it does not wait twice.
            boolean hasWaited =
                    after.epoch() == before.epoch() + 1 && local.circuitState().isOpen();
            stateSinceNanos = hasWaited ? local.sinceNanos() : entries.stateSeenNanos();
            if (testsAbandonedState || (hasAdopted && !isShared)) {
                // The other instances know better.
                proposal = null;
                testsAbandonedState = false;
            }
        }
        if (proposal == null && (isAnotherEntry || after.period() != before.period())) {
            forgetCalls(now);
        }
        ManualOverride override = seen.override();
        if (override != null && (isAnotherEntry || seen.overrides() != shared.overrides())) {
            proposal = null;
            startTicks(now);
            if (override.mode() != ManualOverride.Mode.METRICS_ONLY) {
                forgetCalls(now);
            }
        }
        if (!hasAdopted && proposal == null && entries.isAbandoned()) {
            // The state may be days old. A short-lived process would exit before its wait is over, and so would the
            // next.
            local.moveTo(State.HALF_OPEN, now);
            proposal = State.HALF_OPEN;
            testsAbandonedState = true;
        }
        hasAdopted = true;
        shared = seen;
        stateCreateRevision = entries.stateCreateRevision();
        overrideEndsNanos = entries.overrideEndsNanos();
    }

    /** Returns the time at which the shared open state is over for this instance. */
    long waitEndsNanos() {
        return stateSinceNanos + options.waitNanos(shared.circuitState().round());
    }

    @Nullable
    State proposal() {
        return proposal;
    }

    /**
     * Returns the state that the proposal requires. While this instance probes alone, the others must not be closed.
     */
    @Nullable
    State stateToShare() {
        CircuitState state = shared.circuitState();
        if (proposal == State.HALF_OPEN) {
            return beforeTransition != null && state.isClosed() ? State.OPEN : null;
        }
        return proposal == state.state() && !state.equals(beforeTransition) ? null : proposal;
    }

    /** Describes the state to share for the audit log, if a manual transition changes it. */
    @Nullable
    AuditedAction manualTransition() {
        State from = shared.circuitState().state();
        return beforeTransition == null || proposal == from
                ? null
                : watch.context()
                        .auditLog()
                        .action("breaker transition", name + ": " + proposal)
                        .replacing(from.name());
    }

    RecentCalls recentCalls() {
        if (isVoteStale) {
            return RecentCalls.NONE;
        }
        return local.circuitState().isClosed() ? window.read(options) : openedBy;
    }

    /** Returns the {@linkplain CallPace#pause pause} as of the last tick. */
    int pause() {
        return pause;
    }

    boolean isOpenAlone() {
        return !local.circuitState().isClosed();
    }

    /** Returns the most probes that this instance would make in a round of its own. */
    int probes() {
        return pace.isRare() || testsAbandonedState ? 1 : options.permittedNumberOfCallsInHalfOpenState();
    }

    long secondsWithCalls() {
        return pace.secondsWithCalls();
    }

    // ---------------------------------------------------------------- decisions

    private void advanceLocalCircuit(long now) {
        if (local.advance(probes(), now, options)) {
            onRecovered(now);
        }
        isVoteStale &= local.circuitState().isHalfOpen();
        if (proposal == State.HALF_OPEN && local.circuitState().isOpen()) {
            proposal = State.OPEN;
        }
        if (!local.circuitState().isClosed() || isOpenForAll() || overrideAt(now) != null) {
            return;
        }
        RecentCalls calls = window.read(options);
        if (OpeningDecision.opensAlone(calls, options)) {
            openedBy = calls;
            // A recovery that this instance could not share yet is out of date.
            proposal = isShared ? proposal : null;
            local.moveTo(State.OPEN, now);
            // The others learn of it at once, even if these are the first calls of this instance.
            pause = pause == CallPace.INACTIVE && tickNanos != NEVER ? 1 : pause;
            if (sync != null) {
                sync.publishSoon();
            }
        }
    }

    /** Ends a local half-open state that no call tests. Metrics would otherwise show it after the breaker is gone. */
    void closeIfIdle() {
        if (tickNanos == NEVER && local.circuitState().isHalfOpen()) {
            forgetCalls(watch.nanos());
            step();
        }
    }

    /** Closes the breaker after successful probes: for this instance at once, and for all with the next commit. */
    private void onRecovered(long now) {
        // The commit of an earlier proposal to open may still be on its way.
        boolean hadProposal = proposal != null;
        forgetCalls(now);
        proposal = hadProposal || !shared.circuitState().isClosed() ? State.CLOSED : null;
    }

    /** Closes the local circuit and forgets all calls, including those that are still running. */
    private void forgetCalls(long now) {
        replaceWindow();
        local.moveTo(State.CLOSED, now);
        openedBy = RecentCalls.NONE;
        proposal = null;
        beforeTransition = null;
        testsAbandonedState = false;
    }

    private void replaceWindow() {
        outsideWindow = outsideWindow.plus(window.totals());
        window = new CallWindow(options);
    }

    private boolean isOpenForAll() {
        return isShared && proposal == null && !shared.circuitState().isClosed();
    }

    /** Returns the override that holds. Connected instances wait a moment for the commit that ends it for all. */
    private @Nullable ManualOverride overrideAt(long now) {
        return now - (isShared ? TICK_NANOS : 0) < overrideEndsNanos ? shared.override() : null;
    }

    private Gate decide(long now) {
        if (!options.enabled()) {
            return gate(Gate.Way.BYPASS, State.CLOSED, Authority.INSTANCE, 0, null);
        }
        Authority all = isShared ? Authority.CLUSTER : Authority.DETACHED;
        Authority alone = isShared ? Authority.INSTANCE : Authority.DETACHED;
        ManualOverride override = overrideAt(now);
        if (override != null) {
            return switch (override.mode()) {
                case FORCED_OPEN -> gate(Gate.Way.REJECT, State.OPEN, all, overrideEndsNanos, override);
                case DISABLED -> gate(Gate.Way.BYPASS, State.CLOSED, all, 0, override);
                case METRICS_ONLY -> gate(Gate.Way.PASS, State.CLOSED, all, 0, override);
            };
        }
        boolean isAhead = proposal != null || shared.override() != null;
        if (isOpenForAll()) {
            Gate.Way way = requireNonNull(sync).permits().isHeld() ? Gate.Way.PROBE : Gate.Way.REJECT;
            return gate(way, shared.circuitState().state(), isAhead ? alone : all, waitEndsNanos(), null);
        }
        return switch (local.circuitState().state()) {
            case CLOSED -> gate(Gate.Way.PASS, State.CLOSED, isAhead ? alone : all, 0, null);
            case OPEN -> gate(Gate.Way.REJECT, State.OPEN, alone, local.dueNanos(options), null);
            case HALF_OPEN -> gate(Gate.Way.PROBE, State.HALF_OPEN, alone, 0, null);
        };
    }

    private Gate gate(
            Gate.Way way, State state, Authority authority, long dueNanos, @Nullable ManualOverride override) {
        Duration slow = options.slowCallDurationThreshold();
        return new Gate(
                way,
                state,
                authority,
                shared.circuitState().epoch(),
                window,
                slow.isZero() ? NEVER : slow.toNanos(),
                timedOneIn,
                dueNanos,
                override,
                options.enabled() && (sync == null || tickNanos == NEVER));
    }
}
