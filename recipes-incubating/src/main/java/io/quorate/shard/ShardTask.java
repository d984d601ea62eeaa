package io.quorate.shard;

import io.quorate.leader.LeaderElection;
import io.quorate.leader.Leadership;
import io.quorate.lease.AsyncLeaseTask;
import io.quorate.lease.AsyncRun;
import io.quorate.lease.LeaseTask;
import io.quorate.recipe.Failures;
import io.quorate.recipe.UserCode;
import java.util.function.Function;

/**
 * Adapts the user's task, blocking or asynchronous, to the leader election that decides who owns one shard. The adapter
 * reports the start and the end of each run to the {@link ServedShard}.
 */
interface ShardTask {

    /**
     * Sets the task of an election.
     *
     * @param begin starts a run, right before the user's task is called and on the same thread
     */
    void addTo(LeaderElection.Builder election, Function<Leadership, ServedShard.Run> begin);

    static ShardTask blocking(LeaseTask<? super Shard> task) {
        return (election, begin) -> election.task(term -> {
            ServedShard.Run run = begin.apply(term);
            run.occupyThread();
            try {
                task.run(run.shard());
            } catch (Throwable e) {
                run.end(UserCode.readable(e));
                throw e;
            }
            run.end(null);
        });
    }

    static ShardTask async(AsyncLeaseTask<? super Shard> task) {
        return (election, begin) -> election.asyncTask(term -> {
            ServedShard.Run run = begin.apply(term);
            return AsyncRun.call(task, run.shard(), term::onStop)
                    .whenComplete((done, failure) -> run.end(failure == null ? null : Failures.cause(failure)));
        });
    }
}
