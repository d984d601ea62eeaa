package io.quorate.breaker.internal.sharing;

import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.breaker.internal.circuit.RecentCalls;
import io.quorate.breaker.internal.sharing.BreakerEntries.Peer;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Connects an ordinary circuit breaker to those of the same name in other instances.
 *
 * <p>The breaker reports its calls and its state, and decides by itself when it opens and closes. Sharing adds two
 * things: an operator's {@linkplain #override() override}, and a {@linkplain #trialDelay() delay} of the next trial
 * while other instances test the same outage. Without other instances, or without the backend, there is no delay.
 *
 * <p>Each instance publishes a <i>report</i> with its state, its recent calls and its <i>turn</i>: the number of its
 * latest trial, which is one more than the highest that it saw in any report. An instance is <i>failing</i> if its
 * latest call failed or was slow. A sync publishes the report and computes the {@code Advice} again. A <i>tick</i> is
 * the sync that runs once a second while the breaker has calls or is not closed.
 *
 * <p>Safe for use by many threads. No method waits for the backend, and a breaker with regular calls takes no lock.
 */
public final class Sharing implements AutoCloseable {

    /** An instance without a call for so long withdraws its report. */
    static final long ACTIVE_NANOS = Duration.ofMinutes(5).toNanos();

    private static final long TICK_NANOS = BreakerWatch.TICK.toNanos();

    /** The longest open state, in own waits. The service may have recovered for this instance alone. */
    private static final int MAX_WAITS = 3;

    /** The breaker of this instance. Its methods run on any thread, also on the event loop, and must not block. */
    public interface Breaker {

        /** Returns the calls within its window. */
        CallCounts counts();

        /** Returns the whole length of its present wait in the open state. Not called without other instances. */
        Duration waitInOpenState();

        /** Called after the override or the delay may have changed, and once a second while there are calls. */
        void refresh();
    }

    /**
     * The results of a sync, for threads without the lock. {@code trialNanos} is the earliest time of the next trial.
     * {@code evidence} has the calls of other instances that may help to open this breaker.
     */
    private record Advice(
            @Nullable ManualOverride override, long overrideEndsNanos, long trialNanos, RecentCalls evidence) {}

    private final BreakerWatch watch;
    private final Key root;
    private final Breaker breaker;
    private final ReportWriter writer;

    // Calls set these fields, and the next sync reads them.
    private volatile boolean hadCall;
    private volatile boolean hadOutcome;
    private volatile boolean hadSuccess;

    /** The number of bad calls since the last good one. */
    private volatile int streak;

    private volatile State state = State.CLOSED;
    private volatile boolean isTicking;
    private volatile Advice advice;

    // The watch's lock guards the fields below.
    private Timer timer;

    /** The time of the next tick. */
    private long tickNanos;

    private long lastCallNanos;
    private long lastOutcomeNanos;
    private long lastSuccessNanos;
    private long openedNanos;

    /** How many recoveries of failing instances this client had seen when the breaker last opened. */
    private long recoveriesAtOpening;

    private boolean isClosed;

    /** Null until the breaker has made a trial. So a short outage runs exactly as without sharing. */
    private @Nullable TrialTurns turns;

    Sharing(BreakerWatch watch, Key root, Breaker breaker) {
        this.watch = watch;
        this.root = root;
        this.breaker = breaker;
        this.writer = new ReportWriter(watch, root, this::sync);
        this.timer = watch.newTimer();
        long now = watch.nanos();
        this.advice = new Advice(null, now, now, RecentCalls.NONE);
        this.lastCallNanos = now - ACTIVE_NANOS;
        this.lastOutcomeNanos = lastCallNanos;
        this.lastSuccessNanos = lastCallNanos;
    }

    /**
     * Connects a closed breaker, until it is garbage or the result is closed. Waits like {@link CircuitBreaker#of}, so
     * that {@link #override()} is right from the first call.
     *
     * @throws io.quorate.InvalidKeyException if the name breaks the grammar of keys
     * @throws io.quorate.SessionClosedException if the client is closed
     */
    public static Sharing start(RecipeHost host, String name, Breaker breaker) {
        BreakerWatch watch = BreakerWatch.of(host);
        Sharing sharing = new Sharing(watch, BreakerEntries.rootOf(name), requireNonNull(breaker, "breaker"));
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
                sync();
            }
        }
    }

    /** Reports a call that has ended, and whether it failed or was slow. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // A lost increment only makes the evidence weaker.
    public void onOutcome(boolean isBad) {
        if (!hadOutcome) {
            hadOutcome = true;
        }
        if (isBad) {
            // The maximum keeps the count from overflowing.
            streak = Math.max(streak, streak + 1);
        } else if (streak > 0 || !hadSuccess) {
            boolean hasRecovered = streak > 0 && state != State.CLOSED;
            streak = 0;
            hadSuccess = true;
            if (hasRecovered) {
                // The others wait for this news.
                sync();
            }
        }
        onCall();
    }

    /** Reports the state of the breaker, after each change and in order. An override is no state. */
    public void onState(State next) {
        requireNonNull(next, "next");
        watch.lock().run(() -> {
            BreakerEntries entries = watch.entriesOf(root);
            if (next == State.CLOSED) {
                turns = null;
                streak = 0;
            } else if (next == State.OPEN) {
                openedNanos = watch.nanos();
                recoveriesAtOpening = entries.recoveries();
                // Calls that hang open a breaker without an outcome.
                streak = Math.max(streak, 1);
            } else {
                long newest = entries.peers().stream()
                        .mapToLong(peer -> peer.report().turn())
                        .max()
                        .orElse(0);
                turns = new TrialTurns(newest + 1, entries.peers(), watch.nanos());
            }
            state = next;
            sync();
        });
    }

    /** Lets even the first trial wait for its turn, because the breaker has opened on the evidence of others. */
    void joinOutage() {
        watch.lock().run(() -> {
            turns = new TrialTurns(0, watch.entriesOf(root).peers(), watch.nanos());
            sync();
        });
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
        return Duration.ofNanos(Math.max(0, advice.trialNanos() - watch.nanos()));
    }

    /** Returns the calls of other instances on which a failure of this one may rely; mostly none. */
    RecentCalls evidence() {
        // The advice does not know of a success since the last sync.
        return hadSuccess ? RecentCalls.NONE : advice.evidence();
    }

    /** Withdraws the report, and ends the delay and the override for this breaker. Does not wait. */
    @Override
    public void close() {
        watch.lock().run(() -> {
            isClosed = true;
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
            long now = watch.nanos();
            boolean isTick = isTicking && now - tickNanos >= 0;
            boolean hasCalls = takeCalls(now, isTick);
            BreakerEntries entries = watch.entriesOf(root);
            boolean isActive = !isClosed && now - lastCallNanos < ACTIVE_NANOS;
            Advice before = advice;
            advice = advise(entries, isActive, now);
            boolean isWritten = writer.write(entries, isActive ? this::report : null, isTick);
            schedule(now, isTick, hasCalls || !isWritten || (isActive && state != State.CLOSED));
            boolean isNews = !Objects.equals(before.override(), advice.override())
                    || (state == State.OPEN && (before.trialNanos() - now > 0 || advice.trialNanos() != now));
            // An idle breaker has no ticks. The refresh lets it close itself.
            if (isTick || isNews || (!isActive && state != State.CLOSED)) {
                watch.lock().report(breaker::refresh);
            }
        });
    }

    /** Notes the calls since the last sync. Returns whether there were any since the last tick. */
    private boolean takeCalls(long now, boolean isTick) {
        if (hadSuccess) {
            hadSuccess = false;
            lastSuccessNanos = now;
        }
        if (hadOutcome) {
            hadOutcome = false;
            lastOutcomeNanos = now;
        }
        boolean hasCalls = hadCall;
        if (hasCalls && (isTick || !isTicking)) {
            lastCallNanos = now;
            // Only a tick clears the flag, so that onCall() writes it at most once between two ticks.
            hadCall = !isTick;
        }
        return hasCalls;
    }

    private void schedule(long now, boolean isTick, boolean needsTicks) {
        if (isTick || !isTicking) {
            tickNanos = now + TICK_NANOS;
            isTicking = false;
            // Clear the flag before reading hadCall. A concurrent onCall() then either sees false and syncs itself, or
            // has already set hadCall.
            isTicking = needsTicks || hadCall;
        }
        long delay = isTicking ? tickNanos - now : lastCallNanos + ACTIVE_NANOS - now;
        if (advice.override() != null) {
            delay = Math.min(delay > 0 ? delay : Long.MAX_VALUE, advice.overrideEndsNanos() - now);
        }
        timer.cancel();
        if (delay > 0 && !watch.context().isClosed()) {
            timer = watch.newTimer();
            timer.set(Duration.ofNanos(delay), this::sync);
        }
    }

    private Report report(String instance) {
        return new Report(instance, state, new RecentCalls(breaker.counts(), streak), turns == null ? 0 : turns.turn());
    }

    private Advice advise(BreakerEntries entries, boolean isActive, long now) {
        ManualOverride override = isClosed || now - entries.overrideEndsNanos() >= 0 ? null : entries.override();
        Key own = isActive && watch.isCurrent() ? writer.key() : null;
        return new Advice(
                override,
                entries.overrideEndsNanos(),
                own != null && state == State.OPEN ? nextTrial(entries, own, now) : now,
                own != null && state == State.CLOSED ? evidence(entries, own, now) : RecentCalls.NONE);
    }

    /** Leaves out the instances that failed while this one succeeded, because they have another problem. */
    private Stream<Peer> failingAlike(BreakerEntries entries, Key own) {
        return entries.peers().stream()
                .filter(peer -> !peer.key().equals(own) && peer.report().isFailing())
                // Each of the two times is recorded up to a tick late, hence the margin.
                .filter(peer -> peer.failingSinceNanos() - lastSuccessNanos >= -2 * TICK_NANOS);
    }

    /** Once any instance has recovered, this one tests the service as soon as its own wait allows. */
    private long nextTrial(BreakerEntries entries, Key own, long now) {
        List<Peer> open = failingAlike(entries, own)
                .filter(peer -> peer.report().state() != State.CLOSED)
                .toList();
        if (turns == null
                || open.isEmpty()
                || entries.report(own) == null
                || entries.recoveries() != recoveriesAtOpening) {
            return now;
        }
        long waitNanos = breaker.waitInOpenState().toNanos();
        long turnNanos = turns.notBefore(own, open, waitNanos, lastCallNanos, now);
        return openedNanos + Math.min(turnNanos - openedNanos, MAX_WAITS * waitNanos);
    }

    /**
     * Pools the calls of others if those of this instance are further apart than its wait. With this instance, most
     * instances must have been failing for that long, so that a short failure opens nothing.
     */
    private RecentCalls evidence(BreakerEntries entries, Key own, long now) {
        List<Peer> failing = failingAlike(entries, own).toList();
        if (failing.isEmpty()) {
            return RecentCalls.NONE;
        }
        long waitNanos = breaker.waitInOpenState().toNanos();
        List<Peer> lasting = failing.stream()
                .filter(peer -> now - peer.failingSinceNanos() >= waitNanos)
                .toList();
        int instances = entries.peers().size() + (entries.report(own) == null ? 1 : 0);
        return now - lastOutcomeNanos >= waitNanos && 2 * (lasting.size() + 1) > instances
                ? lasting.stream().map(peer -> peer.report().calls()).reduce(RecentCalls.NONE, RecentCalls::plus)
                : RecentCalls.NONE;
    }
}
