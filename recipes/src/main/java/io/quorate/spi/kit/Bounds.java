package io.quorate.spi.kit;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.internal.Durations;
import java.time.Duration;

/** Checks the range of a setting, for backends and recipes. */
@ForAuthors
public final class Bounds {

    private Bounds() {}

    /**
     * Returns a value if it lies in a range that includes both ends.
     *
     * @param what the setting as the subject of a sentence, such as {@code the drain time}
     * @throws IllegalArgumentException if it does not
     */
    public static <T extends Comparable<T>> T requireBetween(String what, T value, T min, T max) {
        if (requireNonNull(value, what).compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException(printable(
                    what + " must be between " + text(min) + " and " + text(max) + ", but is " + text(value)));
        }
        return value;
    }

    private static String text(Object value) {
        return value instanceof Duration duration ? Durations.format(duration) : value.toString();
    }
}
