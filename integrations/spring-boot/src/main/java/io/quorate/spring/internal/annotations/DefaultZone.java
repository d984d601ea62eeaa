package io.quorate.spring.internal.annotations;

import io.quorate.job.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares a cron expression in UTC, the zone of a job without one, with the zone that {@code @Scheduled} would use.
 */
final class DefaultZone {

    /** By then, each zone has only its yearly rules. The result therefore does not depend on the present season. */
    private static final Instant LATER = Instant.parse("2400-01-01T00:00:00Z");

    private DefaultZone() {}

    static ZoneId ofJvm() {
        return ZoneId.systemDefault();
    }

    /** Returns whether an expression has other due times in a zone than in UTC, in summer or in winter. */
    static boolean matters(String cron, ZoneId zone) {
        Schedule inUtc = Schedule.cron(cron, ZoneOffset.UTC);
        ZoneRules rules = zone.getRules();
        return Stream.concat(
                        Stream.of(rules.getOffset(LATER)),
                        rules.getTransitionRules().stream().map(rule -> rule.getOffsetAfter()))
                .distinct()
                .filter(offset -> !offset.equals(ZoneOffset.UTC))
                .map(offset -> Schedule.cron(cron, offset))
                .anyMatch(local -> probes().anyMatch(time -> !local.next(time).equals(inUtc.next(time))));
    }

    /** Each noon of a leap year shows a restriction of the date, and each minute of a day one of the time. */
    private static Stream<Instant> probes() {
        return Stream.concat(
                        IntStream.range(0, 366)
                                .mapToObj(day -> Duration.ofDays(day).plusHours(12)),
                        IntStream.range(0, 24 * 60).mapToObj(Duration::ofMinutes))
                .map(LATER::plus);
    }
}
