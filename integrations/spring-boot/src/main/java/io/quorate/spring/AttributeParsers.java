package io.quorate.spring;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;

/** Parses the attributes of annotations that end the start if a placeholder gives them a bad text. */
final class AttributeParsers {

    private AttributeParsers() {}

    /** Returns a parser that throws for a bad text; empty if the attribute is not known. */
    static Optional<Consumer<String>> of(Class<?> annotation, String attribute) {
        if (annotation == Scheduled.class) {
            return Optional.of(text -> parseScheduled(attribute, text));
        }
        return Optional.empty();
    }

    private static void parseScheduled(String attribute, String text) {
        switch (attribute) {
            case "cron" -> require(text.equals(Scheduled.CRON_DISABLED) || CronExpression.isValidExpression(text));
            case "zone" -> StringUtils.parseTimeZoneString(text.isEmpty() ? "UTC" : text);
            case "initialDelayString" -> DurationFormatterUtils.detectAndParse(text.isEmpty() ? "0" : text);
            case "fixedRateString", "fixedDelayString" ->
                require(DurationFormatterUtils.detectAndParse(text).compareTo(Duration.ZERO) > 0);
            default -> {}
        }
    }

    private static void require(boolean isValid) {
        if (!isValid) {
            throw new IllegalArgumentException("not valid");
        }
    }
}
