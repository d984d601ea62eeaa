package io.quorate.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a bean once for each due time in the whole cluster. Use it instead of Spring's {@code @Scheduled},
 * which runs a method on each instance.
 *
 * <p>The method has no parameter, or a {@link io.quorate.job.JobRun}. It is the task of a
 * {@link io.quorate.job.ScheduledJob}. Each run is observed as {@code tasks.scheduled.execution}. Its transactions are
 * fenced as under {@link Locked}. A direct call of the method is no run, and has no lease.
 *
 * <p>If the method suspends, or returns a future or a {@code Mono}, the run lasts until that work has ended. A
 * cancellation then takes the place of the interrupt.
 *
 * <p>All attributes may contain placeholders and expressions. If an import changes the property of a placeholder, the
 * job continues with the new value. Set one of {@link #cron}, {@link #every} and {@link #schedule}; the value {@code -}
 * disables the job. A value out of its range fails the startup.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface ClusterScheduled {

    /** Returns the name of the job, which the application uses only once. */
    String name();

    /**
     * Returns the due times as a cron expression, see {@link io.quorate.job.Schedule#cron}. May contain placeholders
     * such as {@code ${report.cron}}. With {@code -} the job never runs.
     */
    String cron() default "";

    /**
     * Returns the zone of the cron expression. The default is UTC, because the instances may run in different zones.
     */
    String zone() default "UTC";

    /**
     * Returns the time between two due times, such as {@code 10m}, instead of a cron expression. May contain
     * placeholders.
     */
    String every() default "";

    /** Returns the name of a {@link io.quorate.job.Schedule} bean with the due times, instead of a cron expression. */
    String schedule() default "";

    /**
     * Returns which due times run after an outage: {@code skip}, {@code latest} or {@code all}. See
     * {@link io.quorate.job.ScheduledJob.MissedRuns}.
     */
    String missedRuns() default "latest";

    /** Returns how late a run may start; 0 to 1,000 days. See {@link io.quorate.job.ScheduledJob.Builder#tolerance}. */
    String tolerance() default "5m";

    /** Returns whether a run is repeated if its instance crashed, was cut off or shut down. */
    String repeatLostRuns() default "false";

    /** Returns how often a method that throws runs again for the same due time; 0 to 20. */
    String retries() default "0";

    /** Returns the pause before the first retry; positive. It doubles with each further one. */
    String retryDelay() default "1s";

    /**
     * Returns how long a run may continue at shutdown before its thread is interrupted; not negative. A time that you
     * set begins when the web requests have drained. The default of 25 seconds begins with the shutdown. It is five
     * sixths of the time that Spring Boot gives a {@code @Scheduled} method:
     * {@code spring.lifecycle.timeout-per-shutdown-phase}, or the scheduler's {@code await-termination-period} if that
     * is longer.
     */
    String closeTimeout() default "";

    /**
     * Returns the name of a {@link java.time.InstantSource} bean, such as a clock. The default is the client's clock.
     */
    String clock() default "";
}
