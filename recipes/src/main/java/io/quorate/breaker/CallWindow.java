package io.quorate.breaker;

import io.quorate.breaker.CircuitBreaker.CallCounts;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * The recent calls of one instance. It counts failures among all calls, and slow calls among those that are timed.
 *
 * <p>Safe for use by many threads. A call that succeeds in time takes no lock.
 */
final class CallWindow {

    /** The start of a timed call. */
    static final class Timing {

        final long startNanos;

        private Timing(long startNanos) {
            this.startNanos = startNanos;
        }
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final Tally failures;
    private final Tally slow;

    /** The timed calls that have neither ended nor become slow. */
    private final Set<Timing> running = ConcurrentHashMap.newKeySet();

    /** The number of all slow calls, including those that the timed ones represent. */
    private long slowEstimate;

    private volatile boolean lacksCalls;

    CallWindow(CircuitBreakerOptions options) {
        this.failures = new Tally(options);
        this.slow = new Tally(options);
    }

    /** Counts the outcome of a call. */
    void addOutcome(boolean hasFailed) {
        if (hasFailed) {
            run(failures::addBad);
        } else {
            failures.addGood();
        }
    }

    /**
     * Counts the speed of a timed call.
     *
     * @param weight the number of calls that it represents
     */
    void addSpeed(boolean isSlow, int weight) {
        if (isSlow) {
            run(() -> {
                slow.addBad();
                slowEstimate += weight;
            });
        } else {
            slow.addGood();
        }
    }

    /** Begins to time a call. */
    Timing start(long awakeNanos) {
        Timing timing = new Timing(awakeNanos);
        running.add(timing);
        return timing;
    }

    /** Stops timing a call. Returns false if the window has counted its speed already. */
    boolean stop(Timing timing) {
        return running.remove(timing);
    }

    /** Counts the calls that are slow and still running, because they may never end. */
    void addHangingCalls(long awakeNanos, Gate gate) {
        for (Timing timing : running) {
            if (awakeNanos - timing.startNanos >= gate.slowNanos() && stop(timing)) {
                addSpeed(true, gate.timedOneIn());
            }
        }
    }

    boolean hasRunningCalls() {
        return !running.isEmpty();
    }

    /** Drops the calls that have left a time-based window. */
    void advance(long now) {
        run(() -> {
            failures.advance(now);
            slow.advance(now);
        });
    }

    /** Returns whether the last reading had bad calls but too few calls, so that a good call may open the breaker. */
    boolean lacksCalls() {
        return lacksCalls;
    }

    /** Returns the calls within the window. */
    RecentCalls read(CircuitBreakerOptions options) {
        return call(() -> {
            long failed = failures.bad();
            long slowCalls = slow.bad();
            long timed = slow.calls();
            long calls = Math.max(failures.calls(), timed);
            if (timed < calls && timed >= options.minimumNumberOfCalls()) {
                slowCalls = Math.round((double) slowCalls / timed * calls);
            }
            lacksCalls = failed + slowCalls > 0 && calls < options.minimumNumberOfCalls();
            // If the options tolerate more slow calls than failures, they also tolerate a longer series of them.
            double slowWeight = Math.min(1, options.failureRateThreshold() / options.slowCallRateThreshold());
            long streak = Math.max(failures.streak(), (long) (slow.streak() * slowWeight));
            return new RecentCalls(new CallCounts(calls, failed, slowCalls), streak);
        });
    }

    /** Returns all calls that this window has counted. */
    CallTotals totals() {
        return call(() -> new CallTotals(failures.total() - failures.totalBad(), failures.totalBad(), slowEstimate, 0));
    }

    private void run(Runnable action) {
        call(() -> {
            action.run();
            return this;
        });
    }

    private <T> T call(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }
}
