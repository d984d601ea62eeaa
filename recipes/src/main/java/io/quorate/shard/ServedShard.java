package io.quorate.shard;

import io.quorate.QuorateException;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.Leadership;
import io.quorate.lease.Lease;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeState;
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
    private final LeaderElection election;
    private final Timer timer;
    private boolean leaving;
    private boolean isBlocking;
    private @Nullable ShardTerm running;
    private volatile @Nullable ShardTerm current;
    private volatile @Nullable Thread thread;

    /** Prepares the election for a shard. */
    interface Elections {
        LeaderElection.Builder create(int index);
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
        this.election = service.bodies()
                .addTo(service.elections().create(index), this::began, this::ended)
                .build(service.context().forParts());
    }

    /** Called on the thread of a task before it runs. */
    private ShardTerm began(Leadership term) {
        ShardTerm shard = new ShardTerm(term, index);
        current = shard;
        thread = Thread.currentThread();
        service.serialExecutor().execute(() -> {
            running = shard;
            isBlocking = false;
            service.failures().began(index);
        });
        term.onStop(() -> stopping(shard));
        term.onLost(cause -> stopping(shard));
        return shard;
    }

    private void stopping(ShardTerm shard) {
        service.serialExecutor().execute(() -> {
            if (running == shard && (!leaving || shard.state() == Lease.State.LOST)) {
                timer.set(OVERDUE, () -> overdue(shard));
            }
        });
    }

    private void ended(ShardTerm shard, @Nullable Throwable failure) {
        boolean byItself = !shard.shouldStop();
        thread = null;
        service.serialExecutor().execute(() -> {
            running = null;
            service.failures().ended(index);
            timer.cancel();
            if (byItself && failure != null) {
                service.failures().failed(index, failure);
            } else if (byItself || isBlocking) {
                service.failures().forget(index);
            }
        });
    }

    private void overdue(ShardTerm shard) {
        if (shard.state() == Lease.State.LOST) {
            isBlocking = true;
            String message = "the body of shard " + index + " still runs, although its ownership was lost";
            service.failures().blocked(index, new IllegalStateException(message));
        }
        service.replace().accept(this);
    }

    int index() {
        return index;
    }

    /** Stands for the shard. */
    void start() {
        election.onRetry(cause -> service.serialExecutor().execute(() -> refused(cause)));
        election.onFailed(cause -> service.serialExecutor().execute(() -> refused(cause)));
        election.start();
    }

    private void refused(QuorateException cause) {
        if (leaving) {
            return;
        }
        if (election.state() == RecipeState.FAILED) {
            service.failures().blocked(index, cause);
            timer.set(RETRY_DELAY, () -> service.replace().accept(this));
        } else if (service.isConnected().getAsBoolean()) {
            service.failures().failed(index, cause);
        }
    }

    /** Returns the shard if this instance owns it at this moment. */
    Optional<Shard> owned() {
        return Optional.<Shard>ofNullable(current).filter(Shard::isHeld);
    }

    /** Returns whether the calling thread runs the body. */
    boolean isOnBody() {
        return thread == Thread.currentThread();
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
    CompletableFuture<?> ended() {
        return election.stopAsync();
    }

    /** Returns whether the shard was handed over although its body had not ended. */
    boolean wasForced() {
        return !election.stopAsync().getNow(true);
    }
}
