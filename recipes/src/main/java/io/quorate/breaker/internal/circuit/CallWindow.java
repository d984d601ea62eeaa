package io.quorate.breaker.internal.circuit;

import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.breaker.CircuitBreakerOptions.SlidingWindowType;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The recent calls of a closed circuit: how many failed, and how many were slow.
 *
 * <p>A good call takes no lock. The circuit's lock guards each method that does not say otherwise.
 */
final class CallWindow {

    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

    /** Counts the timed calls that began in one second and still run, because a call that hangs reports nothing. */
    static final class Second {

        private final long endNanos;
        private final AtomicLong running = new AtomicLong();

        private Second(long endNanos) {
            this.endNanos = endNanos;
        }

        /** Called by any thread. */
        void enter() {
            running.incrementAndGet();
        }

        /** Returns false if the window has already counted the call as slow. Called by any thread. */
        boolean leave() {
            return running.decrementAndGet() >= 0;
        }
    }

    private final boolean isTimeBased;
    private final Tally failures;
    private final Tally slow;
    private final Deque<Second> earlier = new ArrayDeque<>();
    private volatile Second current;
    private volatile boolean lacksCalls;

    CallWindow(CircuitBreakerOptions options, long now) {
        isTimeBased = options.slidingWindowType() == SlidingWindowType.TIME_BASED;
        failures = new Tally(options);
        slow = new Tally(options);
        current = new Second(now + SECOND_NANOS);
    }

    /** Called by any thread. */
    boolean isTimeBased() {
        return isTimeBased;
    }

    /** Returns whether the current second is over, so that {@link #advance} is due. Called by any thread. */
    boolean isBehind(long now) {
        return now - current.endNanos >= 0;
    }

    /** Called by any thread. */
    Second currentSecond() {
        return current;
    }

    /** Counts a call that succeeded in time. Called by any thread. */
    void addGood(boolean countsSpeed) {
        failures.addGood();
        if (countsSpeed) {
            slow.addGood();
        }
    }

    void addOutcome(boolean hasFailed) {
        failures.add(hasFailed);
    }

    void addSpeed(boolean isSlow) {
        slow.add(isSlow);
    }

    /** Drops the calls that have left a time-based window, and counts those that hang. */
    void advance(long now, long slowNanos) {
        if (isBehind(now)) {
            failures.advance(current.endNanos, now);
            slow.advance(current.endNanos, now);
            earlier.addLast(current);
            current = new Second(now + SECOND_NANOS);
        }
        while (!earlier.isEmpty() && now - earlier.getFirst().endNanos >= slowNanos) {
            // The large negative value makes leave() return false, so that no call is counted twice.
            for (long hanging = earlier.removeFirst().running.getAndSet(Long.MIN_VALUE / 2); hanging > 0; hanging--) {
                slow.add(true);
            }
        }
    }

    /**
     * Returns whether the last {@link #read} found bad calls, but fewer calls than the minimum. Even a good call may
     * then open the circuit, by reaching that minimum. Called by any thread.
     */
    boolean lacksCalls() {
        return lacksCalls;
    }

    RecentCalls read(CircuitBreakerOptions options) {
        long failed = failures.bad();
        long slowCalls = slow.bad();
        long calls = Math.max(failures.calls(), slow.calls());
        lacksCalls = failed + slowCalls > 0 && calls < options.minimumNumberOfCalls();
        return new RecentCalls(new CallCounts(calls, failed, slowCalls), failures.streak(), slow.streak());
    }
}
