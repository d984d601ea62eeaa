package io.quorate.internal.client;

import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Schedules tasks for a client, also while it has no session. It is the client's timer thread, or virtual time in a
 * test.
 */
@FunctionalInterface
interface Delays {

    /**
     * Runs a task once the delay has passed. The task must not block.
     *
     * @return closes to cancel the task if it has not begun
     */
    Subscription schedule(Runnable task, Duration delay);

    /**
     * Schedules a task that must not get lost, because it schedules the next one. If the source throws, as it does
     * while the process can start no more threads, it is asked again. The task runs once all the same.
     */
    default Subscription scheduleWithRetry(Runnable task, Duration delay) {
        AtomicBoolean isOver = new AtomicBoolean();
        Runnable once = () -> {
            if (isOver.compareAndSet(false, true)) {
                task.run();
            }
        };
        try {
            return schedule(once, delay);
        } catch (Throwable e) {
            EscapingLogger.of(Delays.class).warn("The scheduler refused a task; trying again: {}", e.toString());
            Subscription second = schedule(once, delay);
            return () -> {
                isOver.set(true);
                second.close();
            };
        }
    }
}
