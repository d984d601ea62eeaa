package io.quorate.job;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Optional;

/**
 * The due times of a job.
 *
 * <p>All instances of a job compute the due times by themselves, so an implementation must depend on nothing but its
 * argument. A job also asks for due times in the future, by which it recognises your own implementation after a
 * restart. A schedule with other due times is a new one, and none of its due times before {@link ScheduledJob#start()}
 * runs.
 *
 * <p><b>Daylight saving.</b> A local time that the clocks skip is due once, as much later as they were put forward:
 * 02:30 becomes 03:30. A local time that occurs twice is due the first time only. A cron expression that leaves the
 * hour open, such as <code>*&#47;5 * * * *</code>, is due in every hour that passes, and therefore in both of the
 * repeated ones.
 */
@FunctionalInterface
public interface Schedule {

    /**
     * Returns the first due time after an instant.
     *
     * @return later than the instant; empty if there is none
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
     * Returns the schedule of a cron expression, as Unix and Spring write them.
     *
     * <p>It has five fields: minute, hour, day of the month, month, day of the week. Spring puts the second in front of
     * them. Each field is {@code *}, a value, a range such as {@code MON-FRI}, steps such as <code>*&#47;15</code>, or
     * a list of these. Days also take {@code L}, {@code L-2}, {@code 15W}, {@code LW}, {@code FRIL} and {@code FRI#2}.
     * Sunday is 0 or 7. {@code @hourly}, {@code @daily}, {@code @weekly}, {@code @monthly} and {@code @yearly} work as
     * well.
     *
     * <p>If both the day of the month and the day of the week are restricted, one of them has to match in an expression
     * of five fields, as in Unix, and both in one of six fields, as in Spring.
     *
     * @param zone whose local time the expression means
     * @throws IllegalArgumentException if the expression is malformed or never due, naming the field
     */
    static Schedule cron(String expression, ZoneId zone) {
        return CronSchedule.cron(expression, zone);
    }

    /**
     * Returns the schedule of a cron expression, as Quartz writes them: with the second in front and perhaps a year at
     * the end. The days of the week are numbered from 1 for Sunday to 7 for Saturday, which {@code L} alone means as
     * well. {@code L-3W} is the weekday nearest to the third day before the last, and {@code /5} is short for <code>
     * *&#47;5</code>. All else is as for {@link #cron}.
     *
     * @param zone whose local time the expression means
     * @throws IllegalArgumentException if the expression is malformed or never due, naming the field
     */
    static Schedule quartzCron(String expression, ZoneId zone) {
        return CronSchedule.quartzCron(expression, zone);
    }
}
