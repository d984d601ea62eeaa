package io.quorate.breaker;

import io.quorate.internal.StripedRandom;

/**
 * Picks a share of the calls to be timed.
 *
 * <p>The choice is pseudo-random. With a fixed stride, a pattern in the calls, such as every fourth being slow, could
 * coincide with the choice. Safe for use by many threads.
 */
final class CallSampler {

    /** The number of calls per second that are timed at least. */
    private static final int TIMED_PER_SECOND = 1000;

    private static final int MOST_PER_TIMED = 64;

    private final StripedRandom random = new StripedRandom(0);

    /** Returns the largest power of two with which enough calls are still timed, if the rate stays the same. */
    static int timedOneIn(long callsPerSecond) {
        long share = Math.min(MOST_PER_TIMED, Math.max(1, callsPerSecond / TIMED_PER_SECOND));
        return (int) Long.highestOneBit(share);
    }

    /**
     * Returns whether to time this call.
     *
     * @param oneIn the number of calls of which one is timed, a power of two
     */
    boolean picks(int oneIn) {
        return oneIn == 1 || (random.next() & (oneIn - 1)) == 0;
    }
}
