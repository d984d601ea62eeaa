package io.quorate.spring;

import static java.util.Objects.requireNonNull;

import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.function.Consumer;
import org.springframework.boot.convert.ApplicationConversionService;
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
        if (annotation == ClusterScheduled.class || annotation == Locked.class) {
            return Optional.of(text -> parseOwn(attribute, text));
        }
        return Optional.empty();
    }

    private static void parseOwn(String attribute, String text) {
        boolean isUnset = text.isEmpty() || text.equals(Scheduled.CRON_DISABLED);
        switch (attribute) {
            case "cron" -> Schedule.cron(isUnset ? "0 0 * * *" : text, ZoneOffset.UTC);
            case "every" -> Schedule.every(convert(isUnset ? "1h" : text, Duration.class));
            case "zone" -> convert(text, ZoneId.class);
            case "missedRuns" -> convert(text, ScheduledJob.MissedRuns.class);
            case "repeatLostRuns" -> convert(text, Boolean.class);
            case "retries" -> require(convert(text, Integer.class) >= 0);
            case "tolerance", "retryDelay", "closeTimeout", "waitTime" ->
                require(!convert(text, Duration.class).isNegative());
            default -> {}
        }
    }

    private static <T> T convert(String text, Class<T> type) {
        return requireNonNull(ApplicationConversionService.getSharedInstance().convert(text, type));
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
