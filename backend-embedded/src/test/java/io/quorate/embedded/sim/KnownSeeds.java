package io.quorate.embedded.sim;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Searches for a schedule that detects a mutant. It first tries the seed in {@code mutant-seeds.properties} that
 * detected it before, because some mistakes appear in only one of thousands of schedules. If a change of the engine has
 * changed that schedule, the search continues from seed 1, and prints the new line for the file.
 */
public final class KnownSeeds {

    private static final long NONE = 0;

    private KnownSeeds() {}

    /**
     * Returns how a mistake was detected, or null.
     *
     * @param mistake the name of the mistake
     * @param schedules the number of schedules to try
     * @param failure runs the schedule of a seed, and returns the violation or null
     */
    public static @Nullable String firstFailure(String mistake, int schedules, LongFunction<@Nullable String> failure) {
        long known = known(mistake);
        for (long i = known == NONE ? 1 : 0; i <= schedules; i++) {
            long seed = i == 0 ? known : i;
            String noticed = failure.apply(seed);
            if (noticed != null) {
                return seed + " " + noticed.substring(0, Math.min(noticed.length(), 130));
            }
        }
        return null;
    }

    private static long known(String mistake) {
        Properties seeds = new Properties();
        try (InputStream in =
                Objects.requireNonNull(KnownSeeds.class.getResourceAsStream("/mutant-seeds.properties"))) {
            seeds.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Long.parseLong(seeds.getProperty(mistake, String.valueOf(NONE)));
    }
}
