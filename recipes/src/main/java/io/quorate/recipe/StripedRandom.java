package io.quorate.recipe;

import io.quorate.ForAuthors;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Pseudo-random numbers for choices on the path of each call.
 *
 * <p>Most threads have a sequence of their own, so that they do not slow each other down. If two share one, a lost
 * update may give both the same number. Safe for use by many threads.
 */
@ForAuthors
public final class StripedRandom {

    private static final int STRIPES = 16;

    /** The distance between two sequences, which keeps them in different cache lines. */
    private static final int SPACING = 16;

    /** The step of SplitMix64 (Steele, Lea, Flood: Fast Splittable Pseudorandom Number Generators, 2014). */
    private static final long STEP = 0x9e37_79b9_7f4a_7c15L;

    private final long[] states = new long[(STRIPES + 1) * SPACING];

    private final AtomicLong nextSeed;

    /**
     * Creates a generator. With the same seed, the first thread that uses it gets the same numbers, whatever its id.
     */
    public StripedRandom(long seed) {
        this.nextSeed = new AtomicLong(seed);
    }

    /** Returns the next number of the calling thread. All its bits are random. */
    public long next() {
        int stripe = (int) Thread.currentThread().threadId() & (STRIPES - 1);
        int at = (stripe + 1) * SPACING;
        long last = states[at];
        // Sequences get their seeds in the order of first use. Thread ids differ between runs, and must not matter.
        long state = (last == 0 ? mixed(nextSeed.getAndIncrement()) : last) + STEP;
        states[at] = state;
        return mixed(state);
    }

    /** Returns a number in which each bit depends on all bits of the given one. */
    public static long mixed(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xbf58_476d_1ce4_e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d0_49bb_1331_11ebL;
        return mixed ^ (mixed >>> 31);
    }
}
