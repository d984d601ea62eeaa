package io.quorate.breaker;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Estimates how often an instance calls, in whole seconds. Rejected calls count, too. Guarded by the breakers' lock.
 *
 * <p>An instance is <i>active</i> while its next call is not overdue. Only active instances vote, and they have
 * precedence for the permits of probes.
 */
final class CallPace {

    /** The pause of an instance that is not active. */
    static final int INACTIVE = 1 << 20;

    /** An instance is busy if its calls are at most this many seconds apart. */
    static final int BUSY_PAUSE = 2;

    private static final int MIN_ACTIVE_SECONDS = 10;
    private static final int MAX_ACTIVE_SECONDS = 300;

    /** With calls at random times, 1 pause in 500 is four times as long as each of the eight before it. */
    private static final int OVERDUE_FACTOR = 4;

    /** The pauses between the latest seconds with calls, the newest first; 0 if unknown. */
    private final int[] pauses = new int[8];

    /** The longest pause of the last minutes, and when it ended. A burst of calls pushes it out of the array. */
    private int longestPause;

    private long longestPauseNanos;
    private long lastCallNanos;
    private long secondsWithCalls;

    /** Records that the second which ends now had calls. */
    void onCalls(long now) {
        if (secondsWithCalls++ > 0) {
            System.arraycopy(pauses, 0, pauses, 1, pauses.length - 1);
            pauses[0] = Math.max(1, secondsSinceCall(now));
            if (2 * pauses[0] >= longestPause
                    || now - longestPauseNanos > TimeUnit.SECONDS.toNanos(MAX_ACTIVE_SECONDS)) {
                longestPause = longestOf(pauses.length);
                longestPauseNanos = now;
            }
        }
        lastCallNanos = now;
    }

    long secondsWithCalls() {
        return secondsWithCalls;
    }

    /**
     * Returns the time within which the next call is likely, in seconds, or {@link #INACTIVE}. It is a power of two, so
     * that it changes rarely.
     */
    int pause(long now) {
        int since = secondsSinceCall(now);
        int overdue = Math.max(MIN_ACTIVE_SECONDS, OVERDUE_FACTOR * longestPause);
        if (secondsWithCalls == 0 || since >= Math.min(overdue, MAX_ACTIVE_SECONDS)) {
            return INACTIVE;
        }
        int expected = secondsWithCalls == 1 ? MIN_ACTIVE_SECONDS : Math.max(since, longestOf(3));
        return Integer.highestOneBit(2 * expected - 1);
    }

    /** Returns whether the instance is known to call too rarely for a second probe to follow the first soon. */
    boolean isRare() {
        return secondsWithCalls > 3 && longestOf(3) > BUSY_PAUSE;
    }

    private int longestOf(int newest) {
        return Arrays.stream(pauses, 0, newest).max().orElseThrow();
    }

    private int secondsSinceCall(long now) {
        return (int) Math.min(MAX_ACTIVE_SECONDS, Math.round((now - lastCallNanos) / 1e9));
    }
}
