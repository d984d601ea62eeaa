package io.quorate.lease;

import java.util.concurrent.CompletionStage;

/**
 * An asynchronous task that a recipe runs while it holds a lease. The task gets no thread of its own.
 *
 * @param <L> the kind of lease, such as a leadership or a shard
 */
@FunctionalInterface
public interface AsyncLeaseTask<L extends Lease> {

    /**
     * Begins the work. The client's callback executor calls this method, which must not block. To learn when the work
     * has to stop, register a callback on the lease, for example with {@link io.quorate.leader.Leadership#onStop}. Or
     * return a {@link StoppableFuture}, whose action then runs at that moment. The recipe stops no other stage.
     *
     * @return a stage that completes when all work under the lease has ended; the recipe then releases the lease. If
     *     the stage is cancelled after the task was asked to stop, that does not count as a failure
     */
    CompletionStage<?> run(L lease);
}
