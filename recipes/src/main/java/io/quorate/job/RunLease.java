package io.quorate.job;

import static java.util.Objects.requireNonNull;

import io.quorate.Subscription;
import io.quorate.leader.ForwardingLeadership;
import io.quorate.leader.Leadership;
import io.quorate.recipe.Listeners;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * The {@link JobRun} that the user's task receives. It forwards to the leadership ({@code term}) that this instance
 * holds in the job's election, and adds the due time of the run. It also notes whether the task has learned that it has
 * to stop, because such a task may return before its work is complete.
 */
final class RunLease extends ForwardingLeadership implements JobRun {

    private final Instant dueAt;
    private final boolean isRepeated;
    private final Listeners<Long> stop;
    private final Listeners<LossCause> loss;
    private volatile boolean hasReportedStop;

    RunLease(Job job, Leadership term, Instant dueAt, boolean isRepeated) {
        super("the run of scheduled job '" + job.name() + "'", term);
        this.dueAt = dueAt;
        this.isRepeated = isRepeated;
        // On the executor that calls an asynchronous task, so that the task and its listeners never overlap.
        this.stop = new Listeners<>(description(), job.serialExecutor());
        this.loss = new Listeners<>(description(), job.serialExecutor());
        term.onStop(() -> stop.complete(term.token()));
        term.onLost(loss::complete);
    }

    /** Returns whether a method or a callback has told the task to stop. */
    boolean hasReportedStop() {
        return hasReportedStop;
    }

    @Override
    public boolean shouldStop() {
        boolean shouldStop = super.shouldStop();
        if (shouldStop) {
            hasReportedStop = true;
        }
        return shouldStop;
    }

    @Override
    public boolean isHeld() {
        boolean isHeld = super.isHeld();
        if (!isHeld) {
            hasReportedStop = true;
        }
        return isHeld;
    }

    @Override
    public Subscription onStop(Runnable callback) {
        requireNonNull(callback, "callback");
        return stop.add(token -> {
            hasReportedStop = true;
            callback.run();
        });
    }

    @Override
    public Subscription onLost(Consumer<LossCause> callback) {
        requireNonNull(callback, "callback");
        return loss.add(cause -> {
            hasReportedStop = true;
            callback.accept(cause);
        });
    }

    @Override
    public Instant dueAt() {
        return dueAt;
    }

    @Override
    public boolean isRepeated() {
        return isRepeated;
    }
}
