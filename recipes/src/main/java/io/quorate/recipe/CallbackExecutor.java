package io.quorate.recipe;

import io.quorate.BackendUnavailableException;
import io.quorate.ForAuthors;
import io.quorate.internal.EscapingLogger;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Runs the user's callbacks, on the client's own threads or on the user's executor. Safe for use by many threads.
 *
 * <p>If that executor refuses a task, {@link #execute} keeps the task and submits it again until the client is closed.
 * A recipe can therefore rely on each task. The method throws only if thousands of tasks wait, or if no timer can
 * start.
 */
@ForAuthors
public interface CallbackExecutor extends Executor {

    /**
     * Runs a task unless the executor refuses it now. Use it with {@link #complete} or {@link #deliver} for a result
     * that a caller waits for.
     *
     * @throws RejectedExecutionException if the executor refuses the task, with any exception
     */
    void executeNow(Runnable task);

    /** Returns whether the calling thread runs a callback of this client. */
    boolean isCurrent();

    /** Returns whether no callback waits for the executor or runs, apart from the one that calls this. For tests. */
    boolean isIdle();

    /**
     * Runs the completion of a future exactly once: on an executor, or in the call if that refuses it, because the
     * caller that waits must be notified.
     */
    static void complete(Executor executor, Runnable completion) {
        // An executor may throw and run the task all the same.
        AtomicBoolean begun = new AtomicBoolean();
        Runnable once = () -> {
            if (begun.compareAndSet(false, true)) {
                completion.run();
            }
        };
        try {
            executor.execute(once);
        } catch (Throwable e) {
            EscapingLogger.of(CallbackExecutor.class)
                    .debug("The callback executor refused a completion, which runs in the call", e);
            once.run();
        }
    }

    /**
     * Delivers a grant on an executor. If the executor refuses, the sender releases it, so that others do not wait.
     *
     * @param what the grant, for the message of the failure
     * @param delivery runs on the executor
     * @param release runs in the call instead, with the failure that the receiver should get
     */
    static void deliver(
            Executor executor, Object what, Runnable delivery, Consumer<BackendUnavailableException> release) {
        // An executor may run the task and throw all the same.
        AtomicBoolean decided = new AtomicBoolean();
        try {
            executor.execute(() -> {
                if (decided.compareAndSet(false, true)) {
                    delivery.run();
                }
            });
        } catch (Throwable e) {
            if (decided.compareAndSet(false, true)) {
                release.accept(new BackendUnavailableException(
                        BackendUnavailableException.Reason.OVERLOADED,
                        what + " was granted and released, because the callback executor takes no tasks;"
                                + " try again, or use an executor that does not reject",
                        e));
            }
        }
    }
}
