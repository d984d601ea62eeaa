package io.quorate.job;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Optional;

/**
 * Defines the <i>due times</i> of a {@link ScheduledJob}, which are the times at which the job should run.
 *
 * <pre>{@code
 * Schedule often = Schedule.every(Duration.ofMinutes(10));
 * Schedule weekdays = Schedule.cron("0 9 * * MON-FRI", ZoneId.of("Europe/Berlin"));
 * }</pre>
 *
 * <p><b>Daylight saving.</b> If the clocks jump forward over a scheduled local time, the run is postponed by the length
 * of the jump: 02:30 becomes 03:30. If a local time occurs twice, the job is due only the first time. However, a cron
 * expression that matches every hour, such as <code>*&#47;5 * * * *</code>, is due in both occurrences of the repeated
 * hour.
 *
 * <p><b>Changing a schedule.</b> If you deploy a schedule with different due times, the job treats it as a new
 * schedule. The new schedule applies from the call of {@link ScheduledJob#start()}, so the job does not treat its
 * earlier due times as missed runs.
 *
 * <p>While instances have different schedules, runs still start in the order of their due times. Once the new
 * schedule's run for 10:05 has started, the job skips a late run of the old schedule for 10:00. After you roll back to
 * the old schedule, the job makes up for missed runs only if the first of them is within the job's {@code tolerance}.
 *
 * <p>To detect a change of a custom schedule, the job compares about 260 of its due times in the next five weeks. Two
 * custom schedules that differ only at other times may count as the same schedule.
 *
 * <p><b>Your own implementation.</b> Each instance computes the due times by itself, so the result of {@link #next}
 * must depend only on its argument. The job also calls {@code next} with future instants, and compares the results
 * after a restart to detect whether your schedule has changed. Building a job fails if repeated calls return different
 * results.
 */
@FunctionalInterface
public interface Schedule {

    /**
     * Returns the first due time after an instant.
     *
     * @return a time strictly after the given instant, or empty if the schedule has no more due times
     * @throws IllegalArgumentException if a built-in schedule gets an instant beyond the years ±100,000,000
     */
    Optional<Instant> next(Instant after);

    /**
     * Returns a schedule with a fixed interval between due times. The due times are multiples of the interval, counted
     * from 1970-01-01T00:00:00Z: an interval of 10 minutes is due at 12:00, 12:10 and so on.
     *
     * @param interval whole milliseconds, 1 second to 36,500 days
     * @throws IllegalArgumentException if the interval is out of its range
     */
    static Schedule every(Duration interval) {
        return new FixedInterval(interval);
    }

    /**
     * Returns a schedule with one due time on each day.
     *
     * @param time a local time in whole seconds
     * @throws IllegalArgumentException if the time has a fraction of a second
     */
    static Schedule daily(LocalTime time, ZoneId zone) {
        return CronSchedule.daily(time, zone);
    }

    /**
     * Returns a schedule for a cron expression in the format of Unix or Spring.
     *
     * <p>A Unix expression has five fields: minute, hour, day of the month, month, and day of the week. A Spring
     * expression has six fields, because it begins with the seconds. Each field is {@code *}, a value, a range such as
     * {@code MON-FRI}, steps such as <code>*&#47;15</code>, or a list of these. Sunday is 0 or 7. You can also use
     * {@code @hourly}, {@code @daily}, {@code @weekly}, {@code @monthly} or {@code @yearly} as the whole expression.
     *
     * <p>The day of the month can also be {@code L} (the last day), {@code L-2} (two days before the last), {@code 15W}
     * (the weekday nearest to the 15th) or {@code LW} (the last weekday). The day of the week can also be {@code FRIL}
     * (the month's last Friday) or {@code FRI#2} (its second Friday).
     *
     * <p>If you restrict both the day of the month and the day of the week, the two formats differ. With five fields, a
     * day must match either restriction, as in Unix. With six fields, a day must match both, as in Spring. Amazon's six
     * fields, which begin with the minute, are refused.
     *
     * @param zone the time zone of the times in the expression
     * @throws IllegalArgumentException if the expression is malformed or never due. The message names the field
     */
    static Schedule cron(String expression, ZoneId zone) {
        return CronSchedule.cron(expression, zone);
    }

    /**
     * Returns a schedule for a cron expression in the format of Quartz. The format differs from that of {@link #cron}
     * in these ways:
     *
     * <ul>
     *   <li>The expression begins with the seconds, and may end with a year.
     *   <li>The days of the week are numbered from 1 for Sunday to 7 for Saturday. In that field, {@code L} alone also
     *       means Saturday.
     *   <li>You can combine {@code L-3} (three days before the month's last day) with {@code W}: {@code L-3W} is the
     *       weekday nearest to that day.
     *   <li>{@code /5} is short for <code>*&#47;5</code>.
     * </ul>
     *
     * @param zone the time zone of the times in the expression
     * @throws IllegalArgumentException if the expression is malformed or never due. The message names the field
     */
    static Schedule quartzCron(String expression, ZoneId zone) {
        return CronSchedule.quartzCron(expression, zone);
    }
}
