package io.quorate.breaker.internal.sharing;

import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.Timer;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Connects an ordinary circuit breaker to those of the same name in other instances.
 *
 * <p>The breaker reports its calls and its state, and decides by itself when it opens and closes. Sharing adds two
 * things: an operator's {@linkplain #override() override}, and a {@linkplain #trialDelay() delay} of the next trial
 * while other instances test the same outage. Without other instances, or without the backend, there is no delay.
 *
 * <p>Calls only set fields. A <i>sync</i> reads them on another thread, updates the {@link OpenReport} and the
 * {@link TrialTurns}, and computes the {@code Advice} again. A <i>tick</i> is the sync that runs once a second while
 * the breaker has calls or is not closed. A closed breaker sends nothing.
 *
 * <p>Safe for use by many threads. A call waits neither for the backend nor for the lock under which the watch runs.
 */
public final class Sharing implements AutoCloseable {

    /** An instance without a call for so long withdraws its report. */
    static final long ACTIVE_NANOS = Duration.ofMinutes(5).toNanos();

    private static final long TICK_NANOS = BreakerWatch.TICK.toNanos();

    /** The longest open state, in own waits. The service may have recovered for this instance alone. */
    private static final int MAX_WAITS = 3;

    /** The value of {@link Period#lastWaitNanos} before the first trial of an outage. */
    private static final long NO_TRIAL_YET = -1;

    /** The time until the next claim if none is planned. */
    private static final long NO_CLAIM = 0;

    /** The age of a success that has never happened. It exceeds each outage, and a difference does not overflow. */
    private static final long NEVER_NANOS = Long.MAX_VALUE / 2;

    /** The breaker of this instance. Its methods run on any thread, also on the event loop, and must not block. */
    public interface Breaker {

        /** Returns the whole length of its present wait in the open state. Not called without other instances. */
        Duration waitInOpenState();

        /** Called after the override or the delay may have changed, and once a second while there are calls. */
        void refresh();
    }

    /**
     * The time that a breaker spends in one state.
     *
     * @param outageNanos when the breaker was last closed
     * @param lastWaitNanos how long it was open before its last trial. It is {@link #NO_TRIAL_YET} before the first
     *     trial, so a short outage runs exactly as without sharing
     */
    private record Period(State state, long sinceNanos, long outageNanos, long lastWaitNanos) {

        Period then(State next, long now) {
            long outage = state == State.CLOSED ? now : outageNanos;
            return switch (next) {
                case CLOSED -> new Period(next, now, now, NO_TRIAL_YET);
                case OPEN -> new Period(next, now, outage, lastWaitNanos);
                case HALF_OPEN -> new Period(next, now, outage, now - sinceNanos);
            };
        }
    }

    /** The results of a sync, for threads without the lock. {@code trialNanos} is the earliest trial in the period. */
    private record Advice(@Nullable ManualOverride override, long overrideEndsNanos, Period period, long trialNanos) {}

    private final BreakerWatch watch;
    private final Key root;
    private final Breaker breaker;
    private final OpenReport report;
    private final TrialTurns turns;

    // Calls set these fields, and the next sync reads them.
    private final AtomicBoolean isSyncRequested = new AtomicBoolean();
    private final AtomicBoolean hadGoodTrial = new AtomicBoolean();
    private volatile boolean hadCall;
    private volatile boolean hadSuccess;
    private volatile Period period;

    private volatile boolean isTicking;
    private volatile Advice advice;

    // The watch's lock guards the fields below.
    private Timer timer;

    /** The time of the next tick. */
    private long tickNanos;

    private long lastCallNanos;
    private long lastSuccessNanos;

    /** Whether {@link #close()} was called. This has nothing to do with {@link State#CLOSED}. */
    private boolean isDisposed;

    Sharing(BreakerWatch watch, Key root, Breaker breaker) {
        this.watch = watch;
        this.root = root;
        this.breaker = breaker;
        this.report = new OpenReport(watch, root);
        this.turns = new TrialTurns(watch, root);
        this.timer = watch.newTimer();
        long now = watch.nanos();
        this.period = new Period(State.CLOSED, now, now, NO_TRIAL_YET);
        this.advice = new Advice(null, now, period, now);
        this.lastCallNanos = now - ACTIVE_NANOS;
        // An instance that has never succeeded joins an outage of any age.
        this.lastSuccessNanos = now - NEVER_NANOS;
    }

    /**
     * Connects a closed breaker, until it is garbage or the result is closed. Waits like {@link CircuitBreaker#of}, so
     * that {@link #override()} is right from the first call.
     *
     * @throws io.quorate.InvalidKeyException if the name is empty
     * @throws io.quorate.SessionClosedException if the client is closed
     */
    public static Sharing start(RecipeHost host, String name, Breaker breaker) {
        BreakerWatch watch = BreakerWatch.of(host);
        Sharing sharing =
                new Sharing(watch, BreakerEntries.rootOf(host.context(), name), requireNonNull(breaker, "breaker"));
        watch.add(sharing);
        watch.awaitFirstEntries();
        return sharing;
    }

    // ---------------------------------------------------------------- what the breaker reports

    /** Reports a call that begins or is rejected. */
    public void onCall() {
        if (!hadCall) {
            hadCall = true;
            if (!isTicking) {
                requestSync();
            }
        }
    }

    /** Reports a call that has ended, and whether it failed or was slow. */
    public void onOutcome(boolean isBad) {
        if (!isBad && !hadSuccess) {
            hadSuccess = true;
        }
        if (!isBad && period.state() == State.HALF_OPEN) {
            hadGoodTrial.set(true);
            requestSync();
        }
        onCall();
    }

    /** Reports the state of the breaker, after each change and in order. An override is no state. */
    public void onState(State next) {
        Period before = period;
        period = before.then(next, watch.nanos());
        requestSync();
    }

    /** If the timer ends with its session, the watch syncs all breakers. */
    private void requestSync() {
        if (!isSyncRequested.getAndSet(true)) {
            watch.newTimer().set(Duration.ZERO, this::sync);
        }
    }

    // ---------------------------------------------------------------- what the breaker learns

    /** Returns the override that holds now. */
    public Optional<ManualOverride> override() {
        Advice seen = advice;
        return seen.override() != null && watch.nanos() - seen.overrideEndsNanos() < 0
                ? Optional.of(seen.override())
                : Optional.empty();
    }

    long overrideLeftNanos() {
        return Math.max(0, advice.overrideEndsNanos() - watch.nanos());
    }

    /**
     * Returns how long an open breaker should leave the trial to other instances; zero if its own wait decides. The
     * result can grow and shrink, so ask again after each {@link Breaker#refresh()}. The delay ends at most three waits
     * after the breaker opened.
     */
    public Duration trialDelay() {
        Advice seen = advice;
        return Duration.ofNanos(seen.period().equals(period) ? Math.max(0, seen.trialNanos() - watch.nanos()) : 0);
    }

    /** Withdraws the report, and ends the delay and the override for this breaker. Does not wait. */
    @Override
    public void close() {
        watch.lock().run(() -> {
            isDisposed = true;
            sync();
        });
    }

    // ---------------------------------------------------------------- syncs

    Key root() {
        return root;
    }

    /** Returns whether the breaker has had no call for minutes. */
    boolean isIdle() {
        return watch.lock().call(() -> watch.nanos() - lastCallNanos >= ACTIVE_NANOS);
    }

    /** Does what the calls, the entries and the time require. Idempotent. */
    void sync() {
        watch.lock().run(() -> {
            isSyncRequested.set(false);
            Period current = period;
            long now = watch.nanos();
            boolean isTick = isTicking && now - tickNanos >= 0;
            boolean hasCalls = takeCalls(now, isTick);
            boolean isActive = !isDisposed && now - lastCallNanos < ACTIVE_NANOS;
            boolean isActiveInOutage = isActive && current.state() != State.CLOSED;
            Advice before = advice;
            long claimInNanos = advise(current, isActiveInOutage, now);
            schedule(now, isTick, hasCalls || isActiveInOutage, claimInNanos);
            boolean hasOverrideChanged = !Objects.equals(before.override(), advice.override());
            boolean wasDelayed = before.trialNanos() - now > 0;
            boolean isDelayed = advice.trialNanos() != now;
            boolean mayDelayHaveChanged = current.state() == State.OPEN && (wasDelayed || isDelayed);
            // An idle breaker has no ticks. The refresh lets it close itself.
            boolean isIdleInOutage = !isActive && current.state() != State.CLOSED;
            if (isTick || hasOverrideChanged || mayDelayHaveChanged || isIdleInOutage) {
                watch.lock().report(breaker::refresh);
            }
        });
    }

    /**
     * Sends the writes that are due, and sets the advice. Returns the time until the next claim, or {@link #NO_CLAIM}.
     */
    private long advise(Period current, boolean isActiveInOutage, long now) {
        BreakerEntries entries = watch.entriesOf(root);
        boolean hasStateChanged = !current.equals(advice.period());
        if (hasStateChanged) {
            turns.used();
        }
        turns.follow(entries.turn(), lastSuccessNanos, now);
        boolean withdrawsReport = report.hasPlace() && !isActiveInOutage;
        turns.endOutage(hadGoodTrial.getAndSet(false) || withdrawsReport);
        report.set(isActiveInOutage);

        long delay = 0;
        long claimIn = NO_CLAIM;
        boolean canShareTrials = watch.isCurrent() && report.hasPlace();
        boolean isOpenAfterTrial = current.state() == State.OPEN && current.lastWaitNanos() > NO_TRIAL_YET;
        Session session = canShareTrials ? watch.session() : null;
        if (session != null && isOpenAfterTrial) {
            long ownWait = turns.hasMetOthers() ? breaker.waitInOpenState().toNanos() : current.lastWaitNanos();
            // Very short waits must not flood the backend.
            long wait = Math.max(ownWait, TICK_NANOS);
            delay = Math.min(turns.delayNanos(wait, now), current.sinceNanos() - now + MAX_WAITS * ownWait);
            // An instance without calls would waste the turn.
            boolean hasRecentCall = now - lastCallNanos < MAX_WAITS * wait;
            if (hasRecentCall) {
                long failingNanos = Math.min(now - current.outageNanos(), now - lastSuccessNanos);
                claimIn = turns.claimIfDue(session, wait, current.sinceNanos(), failingNanos, now);
            }
        }
        boolean hasOverrideEnded = isDisposed || now - entries.overrideEndsNanos() >= 0;
        ManualOverride override = hasOverrideEnded ? null : entries.override();
        advice = new Advice(override, entries.overrideEndsNanos(), current, now + Math.max(0, delay));
        return claimIn;
    }

    /** Notes the calls since the last sync. Returns whether there were any since the last tick. */
    private boolean takeCalls(long now, boolean isTick) {
        if (hadSuccess) {
            hadSuccess = false;
            lastSuccessNanos = now;
        }
        boolean hasCalls = hadCall;
        if (hasCalls && (isTick || !isTicking)) {
            lastCallNanos = now;
            // Only a tick clears the flag, so that onCall() writes it at most once between two ticks.
            hadCall = !isTick;
        }
        return hasCalls;
    }

    private void schedule(long now, boolean isTick, boolean needsTicks, long claimInNanos) {
        if (isTick || !isTicking) {
            tickNanos = now + TICK_NANOS;
            isTicking = false;
            // Clear the flag before reading hadCall. A concurrent onCall() then either sees false and asks for a sync,
            // or has already set hadCall.
            isTicking = needsTicks || hadCall;
        }
        long delay = isTicking ? tickNanos - now : lastCallNanos + ACTIVE_NANOS - now;
        if (claimInNanos > NO_CLAIM) {
            delay = Math.min(delay, claimInNanos);
        }
        if (advice.override() != null) {
            delay = Math.min(delay > 0 ? delay : Long.MAX_VALUE, advice.overrideEndsNanos() - now);
        }
        timer.cancel();
        if (delay > 0 && !watch.context().isClosed()) {
            timer = watch.newTimer();
            timer.set(Duration.ofNanos(delay), this::sync);
        }
    }
}
