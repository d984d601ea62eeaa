package io.quorate.lease;

/**
 * A task that a recipe runs while it holds a lease. Elections, jobs and shards run the task on a dedicated thread.
 *
 * @param <L> the kind of lease, such as a leadership or a shard
 */
@FunctionalInterface
public interface LeaseTask<L extends Lease> {

    /**
     * Does the work. The recipe releases the lease when this method returns.
     *
     * <p>When the task has to stop, the recipe interrupts the thread, and this method should then return soon. If your
     * task writes to a database, a write can still arrive there after the next holder has started. Send the lease's
     * {@linkplain Lease#guard() guard} or {@linkplain Lease#token() token} with each write, so that the backend or your
     * database can refuse such a late write.
     *
     * @throws Exception if the work fails. Once an election, a job or a shard has asked the task to stop, an exception
     *     does not count as a failure
     */
    void run(L lease) throws Exception;
}
