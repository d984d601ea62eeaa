package io.quorate.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.support.Seeds;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CronScheduleTest {

    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    /**
     * Spring 6.2 gives the same answers to those of six fields, except that it refuses ranges that continue at the
     * beginning.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    */15 * * * *         | 2026-01-01T00:07 | 2026-01-01T00:15
                    30 2 * * *           | 2026-01-01T02:30 | 2026-01-02T02:30
                    0 0 9-17/4 * * *     | 2026-01-01T09:00 | 2026-01-01T13:00
                    0 0 22-2 * * *       | 2026-01-01T23:00 | 2026-01-02T00:00
                    5/20 * * * * *       | 2026-01-01T00:00 | 2026-01-01T00:00:05
                    0 9 * * 1-5          | 2026-01-02T10:00 | 2026-01-05T09:00
                    0 9 * * 7            | 2026-01-02T10:00 | 2026-01-04T09:00
                    0 9 * * FRI-SUN      | 2026-01-04T09:00 | 2026-01-09T09:00
                    0 9 * * FRI-MON/2    | 2026-01-04T09:00 | 2026-01-09T09:00
                    0 0 0 30-2 * *       | 2026-01-31T00:00 | 2026-02-01T00:00
                    0 0 0 30-2 * *       | 2026-02-01T00:00 | 2026-02-02T00:00
                    0 0 0 L * *          | 2026-01-31T00:00 | 2026-02-28T00:00
                    0 0 0 L-2 * *        | 2026-01-01T00:00 | 2026-01-29T00:00
                    0 0 0 LW * *         | 2026-01-01T00:00 | 2026-01-30T00:00
                    0 0 0 15W * *        | 2026-02-01T00:00 | 2026-02-16T00:00
                    0 0 0 1W 8 *         | 2026-01-01T00:00 | 2026-08-03T00:00
                    0 0 0 ? * 5L         | 2026-01-01T00:00 | 2026-01-30T00:00
                    0 0 0 ? * MON#2      | 2026-01-01T00:00 | 2026-01-12T00:00
                    0 0 0 ? * THU#5      | 2026-01-30T00:00 | 2026-04-30T00:00
                    0 0 0 29 2 *         | 2026-01-01T00:00 | 2028-02-29T00:00
                    0 0 0 29 2 MON       | 2073-01-01T00:00 | 2112-02-29T00:00
                    0 0 0 1 NOV-FEB *    | 2026-02-01T00:00 | 2026-11-01T00:00
                    0 0 0 13 * FRI       | 2026-01-01T00:00 | 2026-02-13T00:00
                    0 0 0 ? * */2        | 2026-01-02T00:00 | 2026-01-04T00:00
                    0 0 * * */2          | 2026-01-02T00:00 | 2026-01-03T00:00
                    0 0 13 * FRI         | 2026-01-01T00:00 | 2026-01-02T00:00
                    @DAILY               | 2026-01-01T00:00 | 2026-01-02T00:00
                    @weekly              | 2026-01-01T00:00 | 2026-01-04T00:00
                    """)
    void expressionIsDueAtTheLocalTimesThatItNames(String expression, LocalDateTime after, LocalDateTime next) {
        assertThat(Schedule.cron(expression, ZoneOffset.UTC).next(after.toInstant(ZoneOffset.UTC)))
                .contains(next.toInstant(ZoneOffset.UTC));
    }

    /** Quartz gives the same answers. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    0 0 0 31W * ?        | 2026-05-01T00:00 | 2026-05-29T00:00
                    0 0 9 ? * 2          | 2026-01-01T00:00 | 2026-01-05T09:00
                    0 0 9 ? * 1          | 2026-01-01T00:00 | 2026-01-04T09:00
                    0 0 9 ? * 6#3        | 2026-01-01T00:00 | 2026-01-16T09:00
                    0 0 9 ? * MON-FRI *  | 2026-01-02T09:00 | 2026-01-05T09:00
                    0 0 9 ? * L          | 2026-01-01T00:00 | 2026-01-03T09:00
                    0 0 9 L-3W * ?       | 2026-02-26T00:00 | 2026-03-27T09:00
                    0 0 9 L-30W * ?      | 2026-04-01T00:00 | 2026-05-01T09:00
                    0 /5 * * * ?         | 2026-01-01T00:07 | 2026-01-01T00:10
                    0 0 9 /5 * ?         | 2026-01-02T00:00 | 2026-01-06T09:00
                    0 0/0 9 * * ?        | 2026-01-01T09:00 | 2026-01-02T09:00
                    0 0 9,12, * * ?      | 2026-01-01T09:00 | 2026-01-01T12:00
                    0 0 9 ? MARCH MONDAY | 2026-01-01T00:00 | 2026-03-02T09:00
                    0 0 9 1 1 ? 2030     | 2026-01-02T09:00 | 2030-01-01T09:00
                    """)
    void quartzNumbersTheDaysFromSunday(String expression, LocalDateTime after, LocalDateTime next) {
        assertThat(Schedule.quartzCron(expression, ZoneOffset.UTC).next(after.toInstant(ZoneOffset.UTC)))
                .contains(next.toInstant(ZoneOffset.UTC));
    }

    @Test
    void scheduleNamesItsExpressionAndZone() {
        assertThat(Schedule.cron("30 8 * * MON", BERLIN)).hasToString("cron 30 8 * * MON in Europe/Berlin");
    }

    @Test
    void scheduleEndsWithItsLastYear() {
        assertThat(Schedule.quartzCron("0 0 9 1 1 ? 2020", BERLIN).next(Instant.parse("2026-01-01T00:00:00Z")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    0 0 2 *          | 4 fields, not 5: minute
                    0 0 2 ? * 2 2030 | use Schedule.quartzCron
                    0 25 * * *       | the hour must be between 0 and 23, but is 25
                    0 2 * * MUN      | 'MUN' is not a day of the week
                    0 2 * * 1-       | '1-' is not a day of the week
                    */0 * * * *      | the steps of the minute must be at least 1
                    0 2 31 2 *       | never due
                    0 2 ,1 * *       | '' is not a day of the month
                    @reboot          | 1 fields, not 5
                    0 12 * * ? *     | If the expression is Amazon's
                    0 12 ? * MON *   | If the expression is Amazon's
                    """)
    void malformedExpressionIsRefusedWithTheField(String expression, String reason) {
        assertThatThrownBy(() -> Schedule.cron(expression, BERLIN))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(expression)
                .hasMessageContaining(reason);
    }

    @Test
    void intervalAndTimeOutOfTheirRangeAreRefused() {
        assertThatThrownBy(() -> Schedule.every(Duration.ofMillis(999))).hasMessageContaining("between 1 s");
        assertThatThrownBy(() -> Schedule.every(Duration.ofSeconds(1, 1))).hasMessageContaining("whole milliseconds");
        assertThatThrownBy(() -> Schedule.daily(LocalTime.of(2, 0, 0, 1), BERLIN))
                .hasMessageContaining("whole seconds");
    }

    @Test
    void intervalIsDueAtItsMultiples() {
        Schedule schedule = Schedule.every(Duration.ofMinutes(10));

        assertThat(schedule.next(Instant.parse("2026-01-01T12:00:00Z")))
                .contains(Instant.parse("2026-01-01T12:10:00Z"));
        assertThat(schedule.next(Instant.parse("2026-01-01T12:09:59.999999Z")))
                .contains(Instant.parse("2026-01-01T12:10:00Z"));
        assertThat(schedule.next(Instant.parse("1969-12-31T23:55:00Z"))).contains(Instant.EPOCH);
    }

    // ---- daylight saving

    @Test
    void skippedLocalTimeIsDueOnce() {
        Schedule schedule = Schedule.daily(LocalTime.of(2, 30), BERLIN);

        assertThat(dueTimes(schedule, BERLIN, "2026-03-28T12:00", "2026-03-30T12:00"))
                .containsExactly("2026-03-29T03:30+02:00", "2026-03-30T02:30+02:00");
    }

    @Test
    void repeatedLocalTimeIsDueOnce() {
        Schedule schedule = Schedule.daily(LocalTime.of(2, 30), BERLIN);

        assertThat(dueTimes(schedule, BERLIN, "2026-10-24T12:00", "2026-10-26T12:00"))
                .containsExactly("2026-10-25T02:30+02:00", "2026-10-26T02:30+01:00");
    }

    @Test
    void expressionWithAnOpenHourIsDueInBothRepeatedHours() {
        Schedule schedule = Schedule.cron("30 * * * *", BERLIN);

        assertThat(dueTimes(schedule, BERLIN, "2026-10-25T01:00", "2026-10-25T04:00"))
                .containsExactly(
                        "2026-10-25T01:30+02:00",
                        "2026-10-25T02:30+02:00",
                        "2026-10-25T02:30+01:00",
                        "2026-10-25T03:30+01:00");
    }

    private static List<String> dueTimes(Schedule schedule, ZoneId zone, String after, String until) {
        return dueTimes(
                        schedule,
                        LocalDateTime.parse(after).atZone(zone).toInstant(),
                        LocalDateTime.parse(until).atZone(zone).toInstant())
                .stream()
                .map(due -> DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mmxxx").format(due.atZone(zone)))
                .toList();
    }

    private static List<Instant> dueTimes(Schedule schedule, Instant after, Instant until) {
        List<Instant> all = new ArrayList<>();
        for (Optional<Instant> due = schedule.next(after);
                due.isPresent() && !due.get().isAfter(until);
                due = schedule.next(due.get())) {
            all.add(due.get());
        }
        return all;
    }

    /**
     * Compares with the definition, applied to each minute of the calendar, around all kinds of changes of the clocks.
     */
    @ParameterizedTest
    @CsvSource({
        "Europe/Berlin, 2026-03-29",
        "Europe/Berlin, 2026-10-25",
        "America/New_York, 2026-03-08",
        "America/New_York, 2026-11-01",
        "Africa/Cairo, 2025-04-25",
        "Africa/Cairo, 2025-10-31",
        "Australia/Lord_Howe, 2026-04-05",
        "Australia/Lord_Howe, 2026-10-04",
        "Pacific/Apia, 2011-12-30",
        "America/Sao_Paulo, 2018-11-04",
        "Asia/Kathmandu, 2026-01-01"
    })
    void dueTimesAreThoseOfTheDefinition(ZoneId zone, LocalDate change) {
        Random random = new Random(change.toEpochDay());
        for (int i = 0; i < Seeds.count(300); i++) {
            List<Integer> minutes = some(random, 60, 3);
            List<Integer> hours =
                    random.nextInt(4) == 0 ? IntStream.range(0, 24).boxed().toList() : some(random, 24, 6);
            List<Integer> days = random.nextBoolean() ? List.of(1, 2, 3, 4, 5, 6, 7) : some(random, 7, 4);
            String expression = field(minutes) + " " + field(hours) + " * * " + field(days);
            Instant after = change.minusDays(2)
                    .atTime(random.nextInt(24), random.nextInt(60))
                    .atZone(zone)
                    .toInstant();
            Instant until = change.plusDays(3).atStartOfDay(zone).toInstant();

            assertThat(dueTimes(Schedule.cron(expression, zone), after, until))
                    .as("%s in %s after %s", expression, zone, after)
                    .containsExactlyElementsOf(defined(minutes, hours, days, zone, after, until));
        }
    }

    private static List<Integer> some(Random random, int below, int atMost) {
        return IntStream.rangeClosed(0, random.nextInt(atMost))
                .map(i -> random.nextInt(below))
                .boxed()
                .distinct()
                .toList();
    }

    private static String field(List<Integer> values) {
        return values.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static NavigableSet<Instant> defined(
            List<Integer> minutes, List<Integer> hours, List<Integer> days, ZoneId zone, Instant after, Instant until) {
        TreeSet<Instant> due = new TreeSet<>();
        LocalDateTime end = LocalDateTime.ofInstant(until, zone).plusDays(2);
        for (LocalDateTime local =
                        LocalDateTime.ofInstant(after, zone).minusDays(2).withSecond(0);
                local.isBefore(end);
                local = local.plusMinutes(1)) {
            DayOfWeek day = local.getDayOfWeek();
            if (minutes.contains(local.getMinute())
                    && hours.contains(local.getHour())
                    && (days.contains(day.getValue()) || (day == DayOfWeek.SUNDAY && days.contains(0)))) {
                // Of a gap, this adds the length; of an overlap, it takes the earlier instant.
                ZonedDateTime resolved = local.atZone(zone);
                due.add(resolved.toInstant());
                if (hours.size() == 24) {
                    due.add(resolved.withLaterOffsetAtOverlap().toInstant());
                }
            }
        }
        due.removeIf(each -> !each.isAfter(after) || each.isAfter(until));
        return due;
    }
}
