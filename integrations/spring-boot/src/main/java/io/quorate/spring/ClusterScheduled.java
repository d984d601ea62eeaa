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
 * {@link io.quorate.job.ScheduledJob} with default options. If you need others, declare a {@code ScheduledJob} as a
 * bean. When the context closes, a run in progress may finish within 10 seconds before it is interrupted.
 */
@Target(ElementType.METHOD)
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
}
