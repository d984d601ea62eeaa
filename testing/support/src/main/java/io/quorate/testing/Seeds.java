package io.quorate.testing;

import io.quorate.mutation.testing.MutatedClasses;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/**
 * Seeds for tests that search for failures in random schedules. Tests that pin a known failure name their seeds
 * themselves.
 */
public final class Seeds {

    /** How many times as many seeds a search may take, so that no test depends on luck. */
    private static final int PATIENCE = 20;

    /** A search for a planted mistake ends with the first failure, and must not miss the mistake by chance. */
    private static final boolean HAS_A_MISTAKE =
            Seeds.class.getClassLoader().getClass().getName().equals(MutatedClasses.class.getName());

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
     * {@code QUORATE_SEEDS} says, or one. The gate runs eight.
     */
    public static LongStream ofContracts() {
        return LongStream.rangeClosed(1, Long.parseLong(System.getenv().getOrDefault("QUORATE_SEEDS", "1")));
    }

    /** Returns so many seeds, from the first on. */
    public static LongStream stream(int count) {
        return LongStream.range(first(), first() + count);
    }

    /**
     * Returns how many seeds a test tries that usually tries so many: more of them if it has to notice a planted
     * mistake.
     */
    public static int count(int usual) {
        return HAS_A_MISTAKE ? PATIENCE * usual : usual;
    }

    /**
     * Returns so many seeds, from the first on, and then more until a condition holds, such as that every rare event
     * has occurred. The stream ends in any case after {@value #PATIENCE} times as many. It must be consumed one by one.
     */
    public static LongStream until(BooleanSupplier isComplete, int count) {
        return stream(PATIENCE * count).takeWhile(seed -> seed < first() + count(count) || !isComplete.getAsBoolean());
    }
}
