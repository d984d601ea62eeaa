package io.quorate.spi;

import io.quorate.ForAuthors;
import io.quorate.Subscription;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The event loop of a session: runs tasks one at a time, in the order in which they were handed over.
 *
 * <p>Results, watch batches and state changes of the session run on the same event loop, so state that only its tasks
 * use needs no lock. A task must not block. A task that throws is logged and does not affect the others.
 *
 * <p>Once the session has ended and its listeners have been called, the event loop takes no more tasks: every method
 * then throws {@link java.util.concurrent.RejectedExecutionException}.
 */
@ForAuthors
public interface EventLoop extends Executor {

    /** Runs the task on the event loop, after everything that was handed over before. */
    @Override
    void execute(Runnable task);

    /**
     * Runs the task on the event loop once the delay has passed on the session's {@link Session#ticker()}.
     *
     * @param delay not negative
     * @return closes to cancel the task if it has not begun
     * @throws IllegalArgumentException if the delay is negative
     */
    Subscription schedule(Runnable task, Duration delay);

    /**
     * Begins an operation that the calling thread is about to wait for, and may let the thread run the event loop's
     * tasks in the meantime, so that no other one has to be woken for them. The rules for tasks hold there too: they
     * run one at a time and in order, and {@link #inEventLoop()} is true while the caller runs them. It stops when the
     * operation is done, the time is over or it is interrupted, and others run what remains.
     *
     * <p>Not every event loop does so: this may return at any time, and the caller then waits for the operation. The
     * default begins the operation and does nothing more.
     *
     * @param operation begins the operation; it must not block
     * @param atMost how long the caller would wait; not negative. Zero does what can be done without waiting
     * @return the operation's future, done or not
     */
    default <T extends @Nullable Object> CompletableFuture<T> runUntil(
            Supplier<CompletableFuture<T>> operation, Duration atMost) {
        return operation.get();
    }

    /** Returns the clock that measures delays. The default is {@link Ticker#system()}. */
    default Ticker ticker() {
        return Ticker.system();
    }

    /** Returns whether the calling thread is running a task of this event loop, and therefore must not wait for one. */
    boolean inEventLoop();
}
