package io.quorate.internal;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads durations as people write them in URIs and configuration files, and formats them for messages. */
public final class Durations {

    private static final Pattern COUNT_AND_UNIT = Pattern.compile("(\\d{1,18})\\s*(ns|us|ms|s|m|h|d)");

    /**
     * ISO 8601 without its prefix. Several parts must not begin with a sign, which would apply only to the first one.
     */
    private static final Pattern TIME_PARTS = Pattern.compile("(?i)-[0-9.]+[hms]|[0-9][-0-9.hms]*");

    /** A century: longer than any process runs, and short enough to be added to a time in nanoseconds. */
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private static final Duration MOST_NEGATIVE = LONGEST.negated();

    private Durations() {}

    /** Returns a duration, or a century with the same sign if it is longer. */
    public static Duration capped(Duration duration) {
        if (duration.compareTo(MOST_NEGATIVE) < 0) {
            return MOST_NEGATIVE;
        }
        return duration.compareTo(LONGEST) > 0 ? LONGEST : duration;
    }

    /**
     * Reads a duration such as {@code 250ms}, {@code 0.5s}, {@code 1m30s} or {@code PT5S}.
     *
     * @throws java.time.DateTimeException if the text has none of these forms
     * @throws ArithmeticException if the duration is too long
     */
    public static Duration parse(String text) {
        String stripped = text.strip();
        Matcher matcher = COUNT_AND_UNIT.matcher(stripped.toLowerCase(Locale.ROOT));
        if (stripped.equals("0")) {
            return Duration.ZERO;
        } else if (!matcher.matches()) {
            return Duration.parse(TIME_PARTS.matcher(stripped).matches() ? "PT" + stripped : stripped);
        }
        long count = Long.parseLong(matcher.group(1));
        return switch (matcher.group(2)) {
            case "ns" -> Duration.ofNanos(count);
            case "us" -> Duration.ofNanos(Math.multiplyExact(count, 1_000L));
            case "ms" -> Duration.ofMillis(count);
            case "s" -> Duration.ofSeconds(count);
            case "m" -> Duration.ofMinutes(count);
            case "h" -> Duration.ofHours(count);
            default -> Duration.ofDays(count);
        };
    }

    /** Formats a duration for a message, such as {@code 250 ms}, {@code 1.5 s}, {@code 5 min} or {@code 1 h 30 min}. */
    public static String format(Duration duration) {
        Duration length = capped(duration).abs();
        if (duration.isNegative()) {
            return "-" + format(length);
        } else if (!length.equals(duration)) {
            return duration.toDays() + " days";
        } else if (length.isZero()) {
            return "0 s";
        } else if (length.toMillis() == 0) {
            return part(length.toNanos(), 6, "ms").strip();
        } else if (length.toSeconds() == 0) {
            return length.toMillis() + " ms";
        }
        String parts = part(length.toDays(), 0, length.toDays() == 1 ? "day" : "days")
                + part(length.toHoursPart(), 0, "h")
                + part(length.toMinutesPart(), 0, "min")
                + part(length.toMillis() % 60_000, 3, "s");
        return parts.strip();
    }

    private static String part(long digits, int decimals, String unit) {
        BigDecimal count = BigDecimal.valueOf(digits, decimals).stripTrailingZeros();
        return digits == 0 ? "" : count.toPlainString() + " " + unit + " ";
    }
}
