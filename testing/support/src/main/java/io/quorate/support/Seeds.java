package io.quorate.support;

import io.quorate.mutation.testing.MutatedClasses;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/**
 * Seeds for tests that search for failures in random schedules.
 *
 * <p>The full tier runs all seeds of a test. The other tiers run the first eighth, which is the same for each commit.
 */
public final class Seeds {

    /** How many times as many seeds a search may take, so that no test depends on luck. */
    private static final int SEARCH_FACTOR = 20;

    /** A test on a mutant takes the seeds of the full tier, which the unchanged code is known to pass. */
    private static final boolean HAS_A_MISTAKE =
            Seeds.class.getClassLoader().getClass().getName().equals(MutatedClasses.class.getName());

    private static final boolean IS_FULL_TIER = "full".equals(System.getenv("QUORATE_TIER"));

    /** The full tier tries so many times as many seeds as the others. */
    private static final int FULL_FACTOR = 8;

    private Seeds() {}

    /** Returns the first seed, which is 1 unless the environment variable {@code QUORATE_SEED} names another. */
    public static long first() {
        return Long.parseLong(System.getenv().getOrDefault("QUORATE_SEED", "1"));
    }

    /**
     * Returns the seeds under which each test of a contract runs on the model: as many as the environment variable
     * {@code QUORATE_SEEDS} says, or else eight in the full tier and one in the others.
     */
    public static LongStream ofContracts() {
        String count = System.getenv("QUORATE_SEEDS");
        return LongStream.rangeClosed(1, count == null ? ofThisRun(FULL_FACTOR) : Long.parseLong(count));
    }

    /** Returns so many seeds, from the first on, or an eighth of them outside the full tier. */
    public static LongStream stream(int count) {
        return LongStream.range(first(), first() + ofThisRun(count));
    }

    private static int ofThisRun(int count) {
        return HAS_A_MISTAKE || IS_FULL_TIER ? count : Math.max(1, count / FULL_FACTOR);
    }

    /** Returns how many seeds a test tries in this run, if it tries so many in the full tier. */
    public static int count(int usual) {
        return ofThisRun(usual);
    }

    /**
     * Returns so many seeds, from the first on, and then more until a condition holds, such as that every rare event
     * has occurred. The stream ends in any case after {@value #SEARCH_FACTOR} times as many. It must be consumed one by
     * one.
     */
    public static LongStream until(BooleanSupplier isComplete, int count) {
        return LongStream.range(first(), first() + (long) SEARCH_FACTOR * count)
                .takeWhile(seed -> seed < first() + count(count) || !isComplete.getAsBoolean());
    }
}
