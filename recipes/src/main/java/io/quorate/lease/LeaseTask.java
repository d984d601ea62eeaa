package io.quorate.lease;

/**
 * Work that a recipe runs under a lease. An election, a job or a shard gives it a thread of its own.
 *
 * @param <L> the kind of lease, such as a leadership or a shard
 */
@FunctionalInterface
public interface LeaseTask<L extends Lease> {

    /**
     * Does the work. The recipe releases the lease when this method returns.
     *
     * <p>The recipe interrupts the thread when the task has to stop, and the method should then return soon. Put the
     * guard or the token of the lease into everything that the task writes.
     *
     * @throws Exception a failure, unless the task was asked to stop
     */
    void run(L lease) throws Exception;
}
