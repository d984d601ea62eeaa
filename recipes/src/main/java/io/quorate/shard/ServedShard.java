package io.quorate.shard;

import io.quorate.QuorateException;
import io.quorate.leader.BodyRun;
import io.quorate.leader.Candidate;
import io.quorate.leader.QueueLeaderElection;
import io.quorate.leader.Term;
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
 * A shard that this instance stands for, from the plan that gives it the shard to the end of the hand-over. Reports the
 * failures of its bodies and claims.
 *
 * <p>Confined to the flow of the owner, except for {@link #owned()} and {@link #isOnBody()}.
 */
final class ServedShard {

    /** A body that still runs so long after its stop signal may hang. Its election would wait for it for ever. */
    private static final Duration OVERDUE = Duration.ofSeconds(1);

    /** The pause after an election has given up, for example because access was denied. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    private final int index;
    private final Context service;
    private final QueueLeaderElection election;
    private final Timer timer;
    private boolean leaving;
    private volatile @Nullable Run current;

    /** Makes the election for a shard, whose bodies are those of a factory. */
    interface Elections {
        QueueLeaderElection create(int index, BodyRun.Factory factory);
    }

    /**
     * The parts that all shards of an owner share.
     *
     * @param isConnected returns whether the backend is there, so that a failed claim is a refusal
     * @param replace leaves a shard, and stands for it again if the plan still says so
     */
    record Context(
            RecipeContext context,
            Executor serialExecutor,
            Bodies bodies,
            Elections elections,
            ShardFailures failures,
            BooleanSupplier isConnected,
            Consumer<ServedShard> replace) {}

    ServedShard(int index, Context service) {
        this.index = index;
        this.service = service;
        this.timer = new Timer(service.context(), service.serialExecutor());
        this.election = service.elections().create(index, this::newRun);
    }

    private BodyRun newRun(Term term, Executor callbacks) {
        ShardTerm shard = new ShardTerm(term, index);
        Run run = new Run(shard, service.bodies().create(shard, callbacks));
        current = run;
        return run;
    }

    /** Passes the calls of the election on to a body, and reports them to the flow of the owner. */
    private final class Run implements BodyRun {

        private final ShardTerm shard;
        private final BodyRun body;
        private boolean hasEnded;
        private boolean isBlocking;

        Run(ShardTerm shard, BodyRun body) {
            this.shard = shard;
            this.body = body;
        }

        @Override
        public void start(End end) {
            service.serialExecutor().execute(() -> service.failures().began(index));
            body.start(failure -> {
                boolean byItself = !shard.shouldStop();
                service.serialExecutor().execute(() -> ended(byItself, failure));
                end.ended(failure);
            });
        }

        /** The election calls this again when the term is lost. */
        @Override
        public void stop() {
            body.stop();
            service.serialExecutor().execute(() -> {
                if (!hasEnded && (!leaving || isLost())) {
                    timer.set(OVERDUE, this::overdue);
                }
            });
        }

        @Override
        public boolean isOnBody() {
            return body.isOnBody();
        }

        private boolean isLost() {
            return shard.state() == Lease.State.LOST;
        }

        private void ended(boolean byItself, @Nullable Throwable failure) {
            hasEnded = true;
            timer.cancel();
            if (byItself && failure != null) {
                service.failures().failed(index, failure);
            } else if (byItself || isBlocking) {
                service.failures().forget(index);
            }
        }

        private void overdue() {
            if (isLost()) {
                isBlocking = true;
                String message = "the body of shard " + index + " still runs, although its ownership was lost";
                service.failures().blocked(index, new IllegalStateException(message));
            }
            service.replace().accept(ServedShard.this);
        }
    }

    int index() {
        return index;
    }

    /** Stands for the shard. */
    void start() {
        election.onRefused(cause -> service.serialExecutor().execute(() -> refused(cause)));
        election.start();
    }

    private void refused(QuorateException cause) {
        if (leaving) {
            return;
        }
        if (election.state() instanceof Candidate.State.Failed) {
            service.failures().blocked(index, cause);
            timer.set(RETRY_DELAY, () -> service.replace().accept(this));
        } else if (service.isConnected().getAsBoolean()) {
            service.failures().failed(index, cause);
        }
    }

    /** Returns the shard if this instance owns it at this moment. */
    Optional<Shard> owned() {
        Run run = current;
        return run != null && run.shard.isHeld() ? Optional.of(run.shard) : Optional.empty();
    }

    /** Returns whether the calling thread runs the body. */
    boolean isOnBody() {
        Run run = current;
        return run != null && run.isOnBody();
    }

    boolean isLeaving() {
        return leaving;
    }

    /** Stops the body and hands the shard over. The future completes once the next owner can have it. */
    CompletableFuture<Void> leave() {
        leaving = true;
        return election.closeAsync();
    }

    /** Called when the future of {@link #leave()} has completed. */
    void left() {
        timer.cancel();
        service.failures().left(index);
    }

    /** Returns a future of the end of the body, which does not wait for the backend. Called after {@link #leave()}. */
    CompletableFuture<Void> ended() {
        return election.endWithClient();
    }

    /** Returns whether the shard was handed over although its body had not ended. */
    boolean wasForced() {
        return election.state() instanceof Candidate.State.Closed closed && !closed.clean();
    }
}
