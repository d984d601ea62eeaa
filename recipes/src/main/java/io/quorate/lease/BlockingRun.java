package io.quorate.lease;

import io.quorate.OwnershipLostException;
import io.quorate.Subscription;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Runs the task of {@link Acquirable#call} on the calling thread, and interrupts it if its lease is lost. The interrupt
 * is cleared when the task ends, so no later code sees it. One instance serves one call.
 */
final class BlockingRun {

    private final Thread thread = Thread.currentThread();
    private final ReentrantLock lock = new ReentrantLock();
    private boolean isOver;
    private boolean hasInterrupted;

    <L extends Lease, T extends @Nullable Object, E extends Exception> T call(
            L lease, Acquirable.Computation<? super L, T, E> task) throws E, InterruptedException {
        Subscription loss = lease.onLost(cause -> interrupt());
        try {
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
                        + " release of the lease; use runAsync instead of call");
            }
            return value;
        } finally {
            loss.close();
            leave();
        }
    }

    private static void ensureNotLost(Lease lease, @Nullable Exception failure) {
        OwnershipLostException lost = AsyncRun.lossOf(lease, failure);
        if (lost != null) {
            throw lost;
        }
    }

    private void interrupt() {
        lock.lock();
        try {
            if (!isOver && !thread.isInterrupted()) {
                hasInterrupted = true;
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
            if (hasInterrupted) {
                Thread.interrupted();
            }
        } finally {
            lock.unlock();
        }
    }
}
