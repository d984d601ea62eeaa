package io.quorate.embedded.internal.session;

import static io.quorate.internal.Printable.printable;

import io.quorate.spi.EventLoop;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;

/**
 * The event loop of one embedded session, with the methods by which the backend offers it tasks and ends it. The
 * implementation decides which threads run the tasks.
 *
 * <p>An implementation does nothing on its own before the first task or timer, and holds nothing once it has ended.
 * Thread-safe.
 */
public interface ClosableEventLoop extends EventLoop {

    /** Creates the event loops of one process. */
    @FunctionalInterface
    interface Factory {

        /**
         * Returns a new event loop.
         *
         * @param name what it is called in messages and, if it has one, its thread
         */
        ClosableEventLoop open(String name);

        /**
         * Runs code that offers tasks to many event loops. The shared threads wake once afterwards, instead of once for
         * each event loop.
         */
        default void offerTogether(Runnable offers) {
            offers.run();
        }
    }

    /** Returns the name. */
    String name();

    @Override
    default void execute(Runnable task) {
        if (!offer(task)) {
            throw over();
        }
    }

    /** Returns the exception for a task that is submitted after {@link #finish}. */
    default RejectedExecutionException over() {
        return new RejectedExecutionException(printable("event loop " + name() + " has ended with its session"));
    }

    /** Queues a task and returns true, or returns false after {@link #finish}. */
    boolean offer(Runnable task);

    /** Offers tasks in order. The caller may reuse the list afterwards. */
    default void offerAll(List<Runnable> tasks) {
        tasks.forEach(this::offer);
    }

    /**
     * Refuses tasks from now on and drops the timers; runs what was handed over before, then the given task, and ends.
     * Only the first call has an effect.
     */
    void finish(Runnable task);

    /**
     * Returns whether the calling thread runs or waits for this event loop, and will run the ensemble's loop next. If
     * so, the caller need not wake another thread for a command that it has just queued.
     */
    default boolean willHelp() {
        return false;
    }

    /** Waits until the event loop has ended, or returns silently after the time. Without threads it never waits. */
    void join(long millis) throws InterruptedException;
}
