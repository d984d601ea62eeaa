package io.quorate.cli.output;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** Reads times such as {@code 30s}, and writes them for people. */
public final class Times {

    private static final Pattern TIME = Pattern.compile("(\\d{1,9})(ms|s|m|h)?");

    private static final DateTimeFormatter LOCAL = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

    private Times() {}

    public static Duration parse(String text) {
        Matcher matcher = TIME.matcher(text);
        if (!matcher.matches()) {
            throw new TypeConversionException("'" + text + "' is not a duration; write 500ms, 30s, 5m or 2h");
        }
        long number = Long.parseLong(matcher.group(1));
        String unit = matcher.group(2) == null ? "s" : matcher.group(2);
        return switch (unit) {
            case "ms" -> Duration.ofMillis(number);
            case "m" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            default -> Duration.ofSeconds(number);
        };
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
