package io.quorate.lease;

import io.quorate.OwnershipLostException;
import io.quorate.Subscription;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RunningTasks;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Runs the task of {@link Acquirable#call} on the calling thread, and releases its lease. One instance serves one call.
 *
 * <p>The loss of the lease interrupts the task. The call reports the loss by an exception, so it clears that interrupt.
 * A closing client also interrupts the task. That interrupt stays, because it is the caller's only sign that a task
 * which has returned may have stopped early.
 */
final class BlockingRun {

    private final RecipeContext context;
    private final Thread thread = Thread.currentThread();
    private final ReentrantLock lock = new ReentrantLock();
    private boolean isOver;
    private boolean clearsInterrupt;

    BlockingRun(RecipeContext context) {
        this.context = context;
    }

    <L extends LockLease, T extends @Nullable Object, E extends Exception> T call(
            L lease, Acquirable.Computation<? super L, T, E> task) throws E, InterruptedException {
        Subscription loss = () -> {};
        Subscription running = () -> {};
        try {
            running = RunningTasks.of(context).add(lease, thread, () -> interrupt(false));
            // A nested call may have lost its outer lock while it waited for a further one.
            ensureNotLost(lease, null);
            loss = lease.onLost(cause -> interrupt(true));
            return compute(lease, task);
        } finally {
            loss.close();
            leave();
            lease.close();
            running.close();
        }
    }

    private static <L extends Lease, T extends @Nullable Object, E extends Exception> T compute(
            L lease, Acquirable.Computation<? super L, T, E> task) throws E, InterruptedException {
        T value;
        try {
            value = task.call(lease);
        } catch (Exception e) {
            // An interrupted task may end with any exception.
            ensureNotLost(lease, e);
            throw e;
        }
        ensureNotLost(lease, null);
        if (value instanceof CompletionStage) {
            // A completed stage is refused too, so that the mistake shows in the first test.
            throw new IllegalStateException("the task has returned a future, whose work would continue after the"
                    + " release of the lease; use callAsync instead of call");
        }
        return value;
    }

    private static void ensureNotLost(Lease lease, @Nullable Exception failure) {
        OwnershipLostException lost = AsyncRun.lossOf(lease, failure);
        if (lost != null) {
            throw lost;
        }
    }

    private void interrupt(boolean isLoss) {
        lock.lock();
        try {
            if (!isOver && !thread.isInterrupted()) {
                clearsInterrupt |= isLoss;
                thread.interrupt();
            }
        } finally {
            lock.unlock();
        }
    }

    private void leave() {
        lock.lock();
        try {
            isOver = true;
            if (clearsInterrupt) {
                Thread.interrupted();
            }
        } finally {
            lock.unlock();
        }
    }
}
