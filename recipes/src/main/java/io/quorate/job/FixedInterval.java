package io.quorate.job;

import io.quorate.internal.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * Due times at all multiples of an interval.
 *
 * @param interval whole milliseconds
 */
record FixedInterval(Duration interval) implements Schedule {

    private static final Duration SHORTEST = Duration.ofSeconds(1);
    private static final Duration LONGEST = Duration.ofDays(36_500);

    /** Checks the range. */
    FixedInterval {
        if (interval.compareTo(SHORTEST) < 0 || interval.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(
                    "the interval of a schedule must be between " + Durations.format(SHORTEST) + " and "
                            + Durations.format(LONGEST) + ", but is " + Durations.format(interval));
        }
        if (interval.toNanosPart() % 1_000_000 != 0) {
            throw new IllegalArgumentException("the interval of a schedule must be whole milliseconds, but has "
                    + interval.toNanosPart() % 1_000_000 + " ns more than " + Durations.format(interval));
        }
    }

    @Override
    public Optional<Instant> next(Instant after) {
        InstantRange.require(after);
        long millis = interval.toMillis();
        return Optional.of(Instant.ofEpochMilli((Math.floorDiv(after.toEpochMilli(), millis) + 1) * millis));
    }

    /** Returns a text such as {@code every 1h30m}. */
    String text() {
        return "every " + interval.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }

    /** Stored fingerprints contain a digest of this string, so it must not change. */
    String identity() {
        return "every " + interval;
    }

    @Override
    public String toString() {
        return text();
    }
}
