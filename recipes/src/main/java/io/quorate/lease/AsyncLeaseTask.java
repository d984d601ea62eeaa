package io.quorate.lease;

import java.util.concurrent.CompletionStage;

/**
 * Work that a recipe runs under a lease, without a thread of its own.
 *
 * @param <L> the kind of lease, such as a leadership or a shard
 */
@FunctionalInterface
public interface AsyncLeaseTask<L extends Lease> {

    /**
     * Begins the work. The client's callback executor calls this method, which must not block. The lease reports when
     * the task has to stop.
     *
     * @return completes when the task does nothing under the lease any more; the recipe then releases the lease. A
     *     stage that is cancelled after the request to stop is no failure
     */
    CompletionStage<?> run(L lease);
}
