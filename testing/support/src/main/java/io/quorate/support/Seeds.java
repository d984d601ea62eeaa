package io.quorate.support;

import io.quorate.mutation.testing.MutatedClasses;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/**
 * Seeds for tests that search for failures in random schedules. Tests that pin a known failure name their seeds
 * themselves.
 *
 * <p>A run is quick unless the environment variable {@code QUORATE_THOROUGH} is set, as it is in the gate. The gate
 * also sets {@code QUORATE_SAMPLE}, and then takes three eighths of the seeds, other ones for each commit.
 */
public final class Seeds {

    /** How many times as many seeds a search may take, so that no test depends on luck. */
    private static final int SEARCH_FACTOR = 20;

    /** A search for a mutant ends with the first failure, and must not miss the mutant by chance. */
    private static final boolean HAS_A_MISTAKE =
            Seeds.class.getClassLoader().getClass().getName().equals(MutatedClasses.class.getName());

    private static final boolean IS_THOROUGH = System.getenv("QUORATE_THOROUGH") != null;

    private static final boolean IS_SAMPLE =
            !System.getenv().getOrDefault("QUORATE_SAMPLE", "").isEmpty();

    /** A thorough run tries so many times as many seeds as a quick one. */
    private static final int THOROUGH_FACTOR = 8;

    private Seeds() {}

    /**
     * Returns the first seed: that of the environment variable {@code QUORATE_SEED}, which the gate derives from the
     * commit, or 1.
     */
    public static long first() {
        return Long.parseLong(System.getenv().getOrDefault("QUORATE_SEED", "1"));
    }

    /**
     * Returns the seeds under which each test of a contract runs on the model: as many as the environment variable
     * {@code QUORATE_SEEDS} says, or else one in a quick run and eight in a thorough one.
     */
    public static LongStream ofContracts() {
        String count = System.getenv("QUORATE_SEEDS");
        if (count == null && IS_SAMPLE) {
            return stream(THOROUGH_FACTOR).map(seed -> 1 + Math.floorMod(seed, THOROUGH_FACTOR));
        }
        return LongStream.rangeClosed(1, count == null ? ofThisRun(THOROUGH_FACTOR) : Long.parseLong(count));
    }

    /** Returns so many seeds, from the first on; a quick run takes an eighth of them. */
    public static LongStream stream(int count) {
        return LongStream.range(first(), first() + ofThisRun(count));
    }

    private static int ofThisRun(int count) {
        if (HAS_A_MISTAKE || (IS_THOROUGH && !IS_SAMPLE)) {
            return count;
        }
        return Math.max(1, count * (IS_SAMPLE ? 3 : 1) / THOROUGH_FACTOR);
    }

    /**
     * Returns how many seeds a test tries that usually tries so many: fewer in a quick run, and more of them if it has
     * to notice a mutant.
     */
    public static int count(int usual) {
        return HAS_A_MISTAKE ? SEARCH_FACTOR * usual : ofThisRun(usual);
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
