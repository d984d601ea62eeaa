package io.quorate.shard;

import io.quorate.leader.BodyRun;
import java.util.concurrent.Executor;

/** Makes the run of the user's body for one ownership of a shard. */
interface Bodies {

    /**
     * Returns a run that has not started.
     *
     * @param callbacks runs the callbacks of the shard, one at a time
     */
    BodyRun create(ShardTerm shard, Executor callbacks);
}
