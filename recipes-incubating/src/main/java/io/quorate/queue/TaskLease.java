package io.quorate.queue;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Incubating;
import io.quorate.OutcomeUnknownException;
import io.quorate.OwnershipLostException;
import io.quorate.TooLargeException;
import io.quorate.lease.Lease;
import java.util.concurrent.CompletableFuture;

/**
 * A task that this consumer works on. While {@link #isHeld()} is true, no other consumer has it.
 *
 * <p>Finish a task with {@link #done()} or {@link #done(Commit)}. {@link #close()} returns a task that is not done to
 * the queue, so use try-with-resources: work that throws does not lose its task. That counts as a failure;
 * {@link #release()} and closing the client do not.
 *
 * <p>The {@linkplain #token() token} is greater than that of every earlier consumer of the task.
 */
@Incubating
public interface TaskLease extends Lease, AutoCloseable {

    /** Returns the payload, exactly as it was put. */
    Bytes payload();

    /**
     * Returns how often consumers have received this task, this time included. If it is more than 1, an earlier
     * consumer may have done part of the work.
     */
    int deliveries();

    /**
     * Removes the task from the queue.
     *
     * @throws OwnershipLostException if this consumer has lost the task. Another consumer gets it, or has it already
     * @throws OutcomeUnknownException if the backend did not confirm it in time. If the task was not removed, another
     *     consumer gets it
     * @throws InterruptedException if the thread is interrupted while it waits; the task may be removed
     */
    void done() throws InterruptedException;

    /**
     * Removes the task as {@link #done()} does, without blocking. The future completes on the callback executor. If you
     * cancel it, the task may remain, so close the lease.
     */
    CompletableFuture<Void> doneAsync();

    /**
     * Stores the result of the task and removes the task, in one commit: both happen, or neither. So the result is
     * stored exactly once, however often the task was delivered.
     *
     * @param result the changes that store the result, with guards if it needs any
     * @throws OwnershipLostException if this consumer has lost the task; nothing was stored
     * @throws CommitFailedException if a guard or change of the result failed; nothing was stored, and this consumer
     *     keeps the task
     * @throws TooLargeException if the result exceeds a limit of the backend together with the removal, which takes up
     *     to 4 guards and operations
     * @throws OutcomeUnknownException if the backend did not confirm it in time. Either both happened, or another
     *     consumer gets the task
     * @throws InterruptedException if the thread is interrupted while it waits; both may have happened
     */
    CommitResult done(Commit result) throws InterruptedException;

    /**
     * Stores the result and removes the task as {@link #done(Commit)} does, without blocking. The future completes on
     * the callback executor.
     */
    CompletableFuture<CommitResult> doneAsync(Commit result);

    /**
     * Returns the task to the queue as failed, if it is neither done nor lost. It is delivered again after its
     * {@linkplain TaskQueue.Builder#retryDelay delay}, or set aside. Idempotent.
     *
     * <p>The lease has ended when this returns. The future completes once the backend has confirmed it or the session
     * has ended; it never fails.
     */
    CompletableFuture<Void> closeAsync();

    /** Returns the task as {@link #closeAsync()} does, and waits up to a second for the backend. */
    @Override
    void close();

    /**
     * Releases the task without a failure, for example because this consumer stops. Another consumer can have it at
     * once, and this delivery does not count towards {@link TaskQueue.Builder#maxDeliveries}. Otherwise like
     * {@link #closeAsync()}.
     */
    CompletableFuture<Void> releaseAsync();

    /** Releases the task as {@link #releaseAsync()} does, and waits up to a second for the backend. */
    void release();
}
