package io.quorate.shard;

import static java.util.Objects.requireNonNull;

import io.quorate.leader.ForwardingLeadership;
import io.quorate.leader.Leadership;
import io.quorate.lease.LeaseTask;
import java.util.concurrent.CompletableFuture;

/**
 * The {@link Shard} that the user's task receives. It forwards to the leadership ({@code term}) that this instance
 * holds in the shard's election, adds the shard's number, and reports when the task steps down of its own accord.
 */
final class ShardTerm extends ForwardingLeadership implements Shard {

    private final int index;
    private final Runnable onStepDown;

    ShardTerm(Leadership term, int index, Runnable onStepDown) {
        super("shard " + index, term);
        this.index = index;
        this.onStepDown = onStepDown;
    }

    @Override
    public void stepDown() {
        if (!shouldStop()) {
            onStepDown.run();
        }
        super.stepDown();
    }

    @Override
    public CompletableFuture<Void> runOnThread(LeaseTask<? super Leadership> task) {
        requireNonNull(task, "task");
        // The work gets this view, so that its stepDown() counts too.
        return super.runOnThread(term -> task.run(this));
    }

    @Override
    public int index() {
        return index;
    }
}
