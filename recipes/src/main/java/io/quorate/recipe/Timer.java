package io.quorate.recipe;

import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.Subscription;
import io.quorate.internal.Durations;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;

/** Runs one task after a delay. Setting the timer again replaces the task. Confined to its executor. */
@ForAuthors
public final class Timer {

    private final BiFunction<Duration, Runnable, Subscription> scheduler;
    private final Executor executor;
    private Subscription pending = () -> {};
    private long sequence;

    /**
     * Creates a timer on the client's clock, which also runs while there is no session.
     *
     * @param executor runs one task at a time, among them the timer's
     */
    public Timer(RecipeContext context, Executor executor) {
        this.scheduler = context::schedule;
        this.executor = requireNonNull(executor, "executor");
    }

    /**
     * Creates a timer on the event loop of a session. It needs no further thread, and ends with the session.
     *
     * @param executor runs one task at a time, among them the timer's
     */
    public Timer(Session session, Executor executor) {
        this.scheduler = (delay, task) -> {
            try {
                return session.eventLoop().schedule(task, Durations.capped(delay));
            } catch (RejectedExecutionException e) {
                return () -> {};
            }
        };
        this.executor = requireNonNull(executor, "executor");
    }

    /** Limits a duration to a century, so that adding it to a time in nanoseconds cannot overflow. */
    public static Duration capped(Duration duration) {
        return Durations.capped(duration);
    }

    /**
     * Replaces the task.
     *
     * @param delay of any length; a negative one counts as zero
     */
    public void set(Duration delay, Runnable task) {
        requireNonNull(task, "task");
        cancel();
        long own = sequence;
        pending = scheduler.apply(
                delay.isNegative() ? Duration.ZERO : delay,
                () -> executor.execute(() -> {
                    // The task may have been replaced while it waited for the executor.
                    if (own == sequence) {
                        sequence++;
                        task.run();
                    }
                }));
    }

    /** Cancels the task, if there is one. */
    public void cancel() {
        sequence++;
        pending.close();
        pending = () -> {};
    }
}
