package io.quorate.cli.output;

import io.quorate.internal.Durations;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import picocli.CommandLine.TypeConversionException;

/** Reads times such as {@code 30s}, and writes them for people. */
public final class Times {

    private static final DateTimeFormatter LOCAL = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

    private Times() {}

    /** Reads a duration that is not negative. A bare number counts seconds. */
    public static Duration parse(String text) {
        Duration duration;
        try {
            duration = Durations.parse(text.matches("\\d+") ? text + "s" : text);
        } catch (DateTimeException | ArithmeticException e) {
            throw notADuration(text);
        }
        if (duration.isNegative()) {
            throw notADuration(text);
        }
        return Durations.capped(duration);
    }

    private static TypeConversionException notADuration(String text) {
        return new TypeConversionException("'" + text + "' is not a duration; write 500ms, 30s, 5m, 2h or 7d");
    }

    /**
     * Returns a time of the day here, and how far it is from another one, such as {@code 2026-12-23 22:41:07 (12 min
     * ago)}.
     */
    static String text(Instant instant, Instant now) {
        Duration passed = Duration.ofSeconds(Duration.between(instant, now).toSeconds());
        String distance = passed.isNegative() ? "in " + text(passed.negated()) : text(passed) + " ago";
        return LOCAL.format(instant.atZone(ZoneId.systemDefault())) + " (" + distance + ")";
    }

    /** Returns a duration in the unit that fits it. */
    public static String text(Duration duration) {
        if (duration.toSeconds() < 1 && !duration.isZero()) {
            return duration.toMillis() + " ms";
        } else if (duration.toMinutes() < 1) {
            return duration.toSeconds() + " s";
        } else if (duration.toHours() < 1) {
            return duration.toMinutes() + " min";
        }
        return duration.toDays() < 2 ? duration.toHours() + " h" : duration.toDays() + " days";
    }
}
