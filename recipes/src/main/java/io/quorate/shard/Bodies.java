package io.quorate.shard;

import io.quorate.leader.LeaderElection;
import io.quorate.leader.Leadership;
import io.quorate.recipe.Failures;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sets the user's task on the election of a shard. */
interface Bodies {

    /**
     * Sets the task.
     *
     * @param begin returns the shard of a term, right before the task runs
     * @param end learns of the end of the task, with its failure or {@code null}
     */
    LeaderElection.Builder addTo(
            LeaderElection.Builder election,
            Function<Leadership, ShardTerm> begin,
            BiConsumer<ShardTerm, @Nullable Throwable> end);

    static Bodies blocking(ShardOwner.Body body) {
        return (election, begin, end) -> election.task(term -> {
            ShardTerm shard = begin.apply(term);
            try {
                body.serve(shard);
            } catch (Throwable e) {
                end.accept(shard, e);
                throw e;
            }
            end.accept(shard, null);
        });
    }

    static Bodies async(ShardOwner.AsyncBody body) {
        return (election, begin, end) -> election.asyncTask(term -> {
            ShardTerm shard = begin.apply(term);
            return CompletableFuture.completedFuture(shard)
                    .thenCompose(body::serve)
                    .whenComplete(
                            (done, failure) -> end.accept(shard, failure == null ? null : Failures.cause(failure)));
        });
    }
}
