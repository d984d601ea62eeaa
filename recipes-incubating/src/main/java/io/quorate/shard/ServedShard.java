package io.quorate.shard;

import io.quorate.QuorateException;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.Leadership;
import io.quorate.lease.Lease;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One shard that the plan has assigned to this instance. It runs the shard's leader election, with the user's task as
 * the leader's work, until the shard is handed over. It reports failures of the task and of the election to
 * {@link ShardFailures}, which decides when this instance <i>declines</i> the shard, so that the plan moves it: after
 * repeated calls of {@code failed}, and at once after {@code blocked}. A <i>claim</i> is an attempt to join the
 * election.
 *
 * <p>Confined to the serial executor of the owner, except for {@link #owned()} and {@link #isOnTaskThread()}. The
 * task's thread reports its begin and end through that executor.
 */
final class ServedShard {

    /** A task that still runs so long after the loss of its shard may hang. Another instance then gets the shard. */
    private static final Duration OVERDUE = Duration.ofSeconds(1);

    /** The pause after an election has given up, for example because access was denied. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    private final int index;
    private final OwnerParts owner;
    private final LeaderElection election;
    private final Timer overdueTimer;
    private final Timer retryTimer;
    private boolean isLeaving;

    /** The run whose task this shard still waits for. */
    private @Nullable Run running;

    /** The most recent run, even if it has ended. Other threads read it. */
    private volatile @Nullable Run latest;

    /**
     * The parts of an owner that all its shards use.
     *
     * @param context the context for the elections
     * @param isConnected returns whether the backend is there, so that a failed claim is a refusal
     * @param replace leaves a shard, and competes for it again if the plan still says so
     * @param onForced called for each task that had not ended when its shard was released
     */
    record OwnerParts(
            RecipeContext context,
            Executor serialExecutor,
            ShardTask task,
            ShardFailures failures,
            BooleanSupplier isConnected,
            Consumer<ServedShard> replace,
            Runnable onForced) {}

    /** One run of the user's task. */
    final class Run {

        private final Shard shard;
        private volatile @Nullable Thread thread;
        private boolean isOverdue;
        private boolean hasSteppedDown;

        private Run(Leadership term) {
            this.shard = new ShardTerm(term, index, () -> owner.serialExecutor().execute(() -> steppedDown(this)));
        }

        Shard shard() {
            return shard;
        }

        /**
         * Records the thread of a blocking task. An asynchronous task has none: its thread continues with other work.
         */
        void occupyThread() {
            thread = Thread.currentThread();
        }

        /** Reports the end of the task, before the election learns of it. Any thread may call it. */
        void end(@Nullable Throwable failure) {
            boolean byItself = !shard.shouldStop();
            thread = null;
            owner.serialExecutor().execute(() -> ended(this, byItself, failure));
        }
    }

    /**
     * Creates a shard that {@link #start()} competes for.
     *
     * @param election has everything but a task
     */
    ServedShard(int index, LeaderElection.Builder election, OwnerParts owner) {
        this.index = index;
        this.owner = owner;
        this.overdueTimer = new Timer(owner.context(), owner.serialExecutor());
        this.retryTimer = new Timer(owner.context(), owner.serialExecutor());
        owner.task().addTo(election, this::begin);
        this.election = election.build(owner.context());
    }

    int index() {
        return index;
    }

    /** Competes for the shard. */
    void start() {
        election.onRetry(cause -> owner.serialExecutor().execute(() -> claimFailed(cause)));
        election.onFailed(cause -> owner.serialExecutor().execute(() -> electionFailed(cause)));
        election.start();
    }

    private void claimFailed(QuorateException cause) {
        if (!isLeaving && owner.isConnected().getAsBoolean()) {
            owner.failures().failed(index, cause);
        }
    }

    private void electionFailed(QuorateException cause) {
        if (!isLeaving) {
            owner.failures().blocked(index, cause);
            retryTimer.set(RETRY_DELAY, () -> owner.replace().accept(this));
        }
    }

    // ---- runs

    /** Called on the thread of a task before it runs. */
    private Run begin(Leadership term) {
        Run run = new Run(term);
        latest = run;
        owner.serialExecutor().execute(() -> began(run));
        term.onLost(cause -> owner.serialExecutor().execute(() -> lost(run)));
        return run;
    }

    private void began(Run run) {
        stopWaitingForTask();
        running = run;
        owner.failures().began(index);
    }

    private void steppedDown(Run run) {
        if (run == running && !run.hasSteppedDown && !isLeaving) {
            run.hasSteppedDown = true;
            owner.failures().steppedDown(index);
        }
    }

    private void lost(Run run) {
        if (run == running && run.shard.state() == Lease.State.LOST) {
            overdueTimer.set(OVERDUE, () -> {
                run.isOverdue = true;
                String message = "the task of shard " + index + " still runs, although its ownership was lost";
                owner.failures().blocked(index, new IllegalStateException(message));
            });
        }
    }

    /**
     * Records the end of a task.
     *
     * @param byItself whether it ended without a request to stop. Only then does its failure count
     */
    private void ended(Run run, boolean byItself, @Nullable Throwable failure) {
        if (run == running) {
            running = null;
            overdueTimer.cancel();
            owner.failures().ended(index);
        }
        if (byItself && failure != null) {
            owner.failures().failed(index, failure);
        } else if ((byItself && !run.hasSteppedDown) || (run.isOverdue && run == latest)) {
            // The task has returned normally, or has stopped hanging. Either clears the failures of the shard.
            owner.failures().forget(index);
        }
    }

    /** Called when the election has moved on. It has abandoned a task that still runs. */
    private void stopWaitingForTask() {
        overdueTimer.cancel();
        if (running != null) {
            running = null;
            owner.onForced().run();
        }
    }

    /** Returns the shard if this instance owns it at this moment. */
    Optional<Shard> owned() {
        return Optional.ofNullable(latest).map(Run::shard).filter(Shard::isHeld);
    }

    /** Returns whether the calling thread runs the blocking task. */
    boolean isOnTaskThread() {
        Run run = latest;
        return run != null && run.thread == Thread.currentThread();
    }

    // ---- leaving

    boolean isLeaving() {
        return isLeaving;
    }

    /** Stops the task and hands the shard over. The future completes once the next owner can have it. */
    CompletableFuture<Void> leave() {
        isLeaving = true;
        return election.closeAsync();
    }

    /** Returns a future of the end of the task, which does not wait for the backend. Called after {@link #leave()}. */
    CompletableFuture<?> whenStopped() {
        return election.stopAsync();
    }

    /** Called when the future of {@link #leave()} has completed. */
    void left() {
        retryTimer.cancel();
        stopWaitingForTask();
        owner.failures().left(index);
    }
}
