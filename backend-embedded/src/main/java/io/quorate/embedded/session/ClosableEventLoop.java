package io.quorate.embedded.session;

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

    /** Returns the failure of a caller that comes after the end. */
    default RejectedExecutionException over() {
        return new RejectedExecutionException(printable("event loop " + name() + " has ended with its session"));
    }

    /**
     * Hands a task over as {@link #execute} does, unless the event loop takes none any more; returns whether it took
     * the task.
     */
    boolean offer(Runnable task);

    /**
     * Hands tasks over in their order, each as {@link #offer} does. The list is the caller's again when this returns.
     */
    default void offerAll(List<Runnable> tasks) {
        tasks.forEach(this::offer);
    }

    /**
     * Refuses tasks from now on and drops the timers; runs what was handed over before, then the given task, and ends.
     * Only the first call has an effect.
     */
    void finish(Runnable task);

    /**
     * Returns whether the calling thread runs this event loop while it waits. It then also runs the front end's pending
     * commands, so that no other thread needs to wake up.
     */
    default boolean willHelp() {
        return false;
    }

    /**
     * Waits until the event loop has ended, at most for the given time; returns at once where no thread runs its tasks.
     */
    void join(long millis) throws InterruptedException;
}
