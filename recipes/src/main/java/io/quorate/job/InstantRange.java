package io.quorate.job;

import java.time.Instant;

/** The instants for which the built-in schedules compute due times without an overflow. */
final class InstantRange {

    private static final Instant FIRST = Instant.parse("-100000000-01-01T00:00:00Z");
    private static final Instant LAST = Instant.parse("+100000000-01-01T00:00:00Z");

    private InstantRange() {}

    /** Throws {@link IllegalArgumentException} if an instant is out of the range. */
    static void require(Instant instant) {
        if (instant.isBefore(FIRST) || instant.isAfter(LAST)) {
            throw new IllegalArgumentException(
                    "the instant must be between " + FIRST + " and " + LAST + ", but is " + instant);
        }
    }
}
