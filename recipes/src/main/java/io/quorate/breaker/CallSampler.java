package io.quorate.breaker;

import io.quorate.internal.StripedRandom;

/**
 * Picks a share of the calls to be timed.
 *
 * <p>The choice is pseudo-random. With a fixed stride, a pattern in the calls, such as every fourth being slow, could
 * coincide with the choice. Safe for use by many threads.
 */
final class CallSampler {

    private final StripedRandom random = new StripedRandom(0);

    /**
     * Returns whether to time this call.
     *
     * @param oneIn the number of calls of which one is timed, a power of two
     */
    boolean picks(int oneIn) {
        return oneIn == 1 || (random.next() & (oneIn - 1)) == 0;
    }
}
