package io.quorate.spring.internal.annotations;

import static java.util.Objects.requireNonNull;

import io.quorate.job.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.TriggerContext;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.TriggerTask;

/**
 * Describes a job for {@code /actuator/scheduledtasks}. Only a registrar can create a {@link ScheduledTask}, so this
 * class gives one a scheduler that runs nothing and reports the next due time.
 */
final class JobListing {

    private final Schedule schedule;
    private final TaskScheduler scheduler = new IdleScheduler();
    private final ScheduledTaskRegistrar registrar = new ScheduledTaskRegistrar();

    JobListing(Schedule schedule) {
        this.schedule = schedule;
        registrar.setTaskScheduler(scheduler);
    }

    ScheduledTask cron(Runnable call, String expression) {
        // Spring cannot parse an expression of five fields. Its trigger is never used.
        return requireNonNull(registrar.scheduleCronTask(new CronTask(call, "@yearly") {
            @Override
            public String getExpression() {
                return expression;
            }
        }));
    }

    ScheduledTask fixedRate(Runnable call, Duration interval) {
        return requireNonNull(registrar.scheduleFixedRateTask(new FixedRateTask(call, interval, Duration.ZERO)));
    }

    ScheduledTask custom(Runnable call) {
        return requireNonNull(registrar.scheduleTriggerTask(new TriggerTask(call, new ScheduleTrigger(schedule))));
    }

    private record ScheduleTrigger(Schedule schedule) implements Trigger {

        @Override
        public @Nullable Instant nextExecution(TriggerContext context) {
            return schedule.next(context.getClock().instant()).orElse(null);
        }
    }

    private final class IdleScheduler extends ConcurrentTaskScheduler {

        IdleScheduler() {
            super((ScheduledExecutorService) null);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
            return new NextDueTime();
        }

        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
            return new NextDueTime();
        }
    }

    private final class NextDueTime extends CompletableFuture<Void> implements ScheduledFuture<Void> {

        @Override
        public long getDelay(TimeUnit unit) {
            Instant now = scheduler.getClock().instant();
            return unit.convert(Duration.between(now, schedule.next(now).orElse(now)));
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.MILLISECONDS), other.getDelay(TimeUnit.MILLISECONDS));
        }
    }
}
