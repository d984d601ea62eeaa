package io.quorate.job;

import static java.util.Objects.requireNonNull;

import io.quorate.job.JobSnapshot.ScheduleText;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Optional;

/**
 * Converts the local times of a cron expression to instants in a time zone. Immutable.
 *
 * <p>Between two changes of the clocks, local times and instants differ by a fixed offset. After the clocks were put
 * forward, the old offset still counts for the local times that were skipped. After they were put back, local times
 * that repeat are due only the first time, unless the expression allows all 24 hours.
 */
final class CronSchedule implements Schedule {

    private final String dialect;
    private final CronExpression expression;
    private final ZoneId zone;

    private CronSchedule(String dialect, CronExpression expression, ZoneId zone) {
        this.dialect = dialect;
        this.expression = expression;
        this.zone = requireNonNull(zone, "zone");
    }

    /** See {@link Schedule#cron}. */
    static CronSchedule cron(String expression, ZoneId zone) {
        return new CronSchedule("cron", CronExpression.parse(expression), zone);
    }

    /** See {@link Schedule#quartzCron}. */
    static CronSchedule quartzCron(String expression, ZoneId zone) {
        return new CronSchedule("Quartz cron", CronExpression.parseQuartz(expression), zone);
    }

    /** See {@link Schedule#daily}. */
    static CronSchedule daily(LocalTime time, ZoneId zone) {
        if (time.getNano() != 0) {
            throw new IllegalArgumentException("the time of a daily job must be whole seconds, but is " + time);
        }
        return cron(time.getSecond() + " " + time.getMinute() + " " + time.getHour() + " * * *", zone);
    }

    @Override
    public Optional<Instant> next(Instant after) {
        InstantRange.require(after);
        ZoneRules rules = zone.getRules();
        // Due times are whole seconds. The search below includes "from" itself.
        long from = after.getEpochSecond() + 1;
        while (true) {
            Instant start = Instant.ofEpochSecond(from);
            Optional<Long> regular = regular(from, rules.getOffset(start), rules);
            Optional<Long> skipped = skipped(from, rules);
            Optional<Long> found = skipped.filter(one -> regular.isEmpty() || one < regular.get())
                    .or(() -> regular);
            ZoneOffsetTransition change = rules.nextTransition(start);
            if (found.isEmpty() || change == null || found.get() < change.toEpochSecond()) {
                return found.map(Instant::ofEpochSecond);
            }
            // The offset changes before that due time, so search again from the change.
            from = change.toEpochSecond();
        }
    }

    /** Returns the first due time by the offset at {@code from}. The 1 added below includes a change at that second. */
    private Optional<Long> regular(long from, ZoneOffset offset, ZoneRules rules) {
        LocalDateTime local = LocalDateTime.ofEpochSecond(from, 0, offset);
        ZoneOffsetTransition last = rules.previousTransition(Instant.ofEpochSecond(from + 1));
        boolean repeats = last != null && last.isOverlap() && local.isBefore(last.getDateTimeBefore());
        return expression
                .nextOrSame(repeats && !expression.isHourOpen() ? last.getDateTimeBefore() : local)
                .map(due -> due.toEpochSecond(offset));
    }

    /** Returns the first due time that the clocks have skipped, if they were put forward just before. */
    private Optional<Long> skipped(long from, ZoneRules rules) {
        ZoneOffsetTransition last = rules.previousTransition(Instant.ofEpochSecond(from + 1));
        if (last == null || !last.isGap()) {
            return Optional.empty();
        }
        LocalDateTime local = LocalDateTime.ofEpochSecond(from, 0, last.getOffsetBefore());
        if (!local.isBefore(last.getDateTimeAfter())) {
            return Optional.empty();
        }
        return expression
                .nextOrSame(local)
                .filter(due -> due.isBefore(last.getDateTimeAfter()))
                .map(due -> due.toEpochSecond(last.getOffsetBefore()));
    }

    /** Returns a text that two schedules share if they name the same local times in the same zone, in any spelling. */
    String identity() {
        return expression.canonicalForm() + " " + zone.normalized();
    }

    /** Describes the schedule. It names the dialect, because Quartz numbers the days of the week differently. */
    ScheduleText text() {
        return new ScheduleText(dialect + " " + expression, Optional.of(zone.getId()));
    }

    @Override
    public String toString() {
        return "cron " + expression + " in " + zone;
    }
}
