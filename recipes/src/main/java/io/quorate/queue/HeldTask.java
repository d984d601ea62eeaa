package io.quorate.queue;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Guard;
import io.quorate.Op;
import io.quorate.OwnershipLostException;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.SessionExpiredException;
import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import io.quorate.lease.ForwardingLease;
import io.quorate.lease.Lease;
import io.quorate.recipe.Failures;
import io.quorate.recipe.Listeners;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SerialExecutor;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A task that this client has taken. It is held as long as the client has its place among the consumers, and the task
 * is neither done nor given back.
 */
final class HeldTask extends ForwardingLease implements TaskLease {

    private static final Logger log = EscapingLogger.of(HeldTask.class);

    private static final String TIMED_OUT = "its consumer did not finish it within the processing timeout";

    /** How long to wait before a task is given back again after the backend has refused it. */
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final RecipeContext context;
    private final TaskStore store;
    private final ConsumerPlace place;
    private final StoredTask task;
    private final long token;
    private final Bytes payload;
    private final Consumer<HeldTask> onEnd;
    private final Listeners<LossCause> loss;

    /** Why the lease has ended, unless it was lost together with the place. The first cause stays. */
    private final AtomicReference<@Nullable LossCause> end = new AtomicReference<>();

    private final TaskQueueOptions options;
    private final long takenNanos;
    private volatile Subscription timeout = () -> {};

    /** The version that this client stores to give the task back. */
    private volatile @Nullable StoredTask returned;

    private final CompletableFuture<Void> given = new CompletableFuture<>();

    /**
     * Creates it.
     *
     * @param place the place of the client among the consumers
     * @param task the version of the task that names this client
     * @param token the revision of that version
     * @param options the options of the caller that takes the task
     * @param onEnd called by any thread when the task is done or was given back
     */
    HeldTask(
            RecipeContext context,
            TaskStore store,
            ConsumerPlace place,
            StoredTask task,
            long token,
            Bytes payload,
            TaskQueueOptions options,
            Consumer<HeldTask> onEnd) {
        super("task " + task.id() + " of " + store, place.ownership());
        this.context = context;
        this.store = store;
        this.place = place;
        this.task = task;
        this.token = token;
        this.payload = payload;
        this.options = options;
        this.takenNanos = context.ticker().nanos();
        this.onEnd = onEnd;
        this.loss = new Listeners<>(description(), new SerialExecutor(description(), context.callbackExecutor()));
    }

    /** Starts the timer of the processing timeout, if there is one. */
    void start() {
        options.processingTimeout().ifPresent(limit -> timeout = context.schedule(limit, this::timedOut));
    }

    private void timedOut() {
        if (place.ownership().isHeld() && giveBack(LossCause.DEADLINE_PASSED, store.failed(task, options))) {
            log.warn("Gave back {}: {}", description(), TIMED_OUT);
        }
    }

    /** The client has lost its place among the consumers. */
    void lost(LossCause cause) {
        timeout.close();
        if (!isOver()) {
            loss.complete(cause);
        }
    }

    private boolean isOver() {
        return end.get() != null;
    }

    /** Returns whether this client gives the task back, whatever its delay. */
    boolean isReturned() {
        return returned != null;
    }

    /** Returns the version that this client gives back, if a consumer may take it at once. */
    Optional<StoredTask> returnedWithoutDelay() {
        return Optional.ofNullable(returned).filter(next -> next.delay().isZero() && !next.isWornOut());
    }

    @Override
    public Bytes payload() {
        return payload;
    }

    @Override
    public int deliveries() {
        return task.deliveries();
    }

    @Override
    public long token() {
        return token;
    }

    @Override
    public Lease.State state() {
        LossCause cause = end.get();
        if (cause == null) {
            return place.ownership().state();
        }
        return cause == LossCause.RELEASED ? Lease.State.RELEASED : Lease.State.LOST;
    }

    @Override
    public boolean isHeld() {
        return !isOver() && place.ownership().isHeld();
    }

    @Override
    public void ensureHeld() {
        if (!isHeld()) {
            throw lostException();
        }
    }

    private OwnershipLostException lostException() {
        LossCause own = end.get();
        LossCause cause = own != null ? own : place.ownership().lossCause().orElse(LossCause.ENTRY_DELETED);
        return new OwnershipLostException(
                description(), token, own == LossCause.DEADLINE_PASSED ? TIMED_OUT : cause.description());
    }

    @Override
    public Duration remaining() {
        Duration proven = isOver() ? Duration.ZERO : place.ownership().remaining();
        long heldNanos = context.ticker().nanos() - takenNanos;
        return options.processingTimeout()
                .map(limit -> Duration.ofNanos(Math.max(0, limit.toNanos() - heldNanos)))
                .filter(rest -> rest.compareTo(proven) < 0)
                .orElse(proven);
    }

    @Override
    public Guard guard() {
        return Guard.allOf(List.of(place.guard(), new Guard.HeldBy(task.key(), token)));
    }

    @Override
    public Subscription onLost(Consumer<LossCause> callback) {
        requireNonNull(callback, "callback");
        return loss.add(callback);
    }

    // ---- the end

    @Override
    public void done() throws InterruptedException {
        finish(List.of(), List.of());
    }

    @Override
    public CompletableFuture<Void> doneAsync() {
        return context.onCallbackExecutor(finishing(List.of(), List.of()).thenApply(done -> null));
    }

    @Override
    public CommitResult done(Commit result) throws InterruptedException {
        return finish(result.guards(), result.ops());
    }

    @Override
    public CompletableFuture<CommitResult> doneAsync(Commit result) {
        return context.onCallbackExecutor(finishing(result.guards(), result.ops()));
    }

    private CommitResult finish(List<Guard> guards, List<Op> changes) throws InterruptedException {
        return context.awaitChange(
                "the end of " + description(),
                "a consumer receives the task again if it did not happen",
                () -> finishing(guards, changes));
    }

    private CompletableFuture<CommitResult> finishing(List<Guard> guards, List<Op> changes) {
        if (!isHeld()) {
            return CompletableFuture.failedFuture(lostException());
        }
        List<Guard> all = new ArrayList<>(guards);
        all.add(place.guard());
        return store.remove(place.session(), task, all, changes).handle((result, failure) -> {
            if (failure != null) {
                throw explained(Failures.of(failure));
            }
            if (end.compareAndSet(null, LossCause.RELEASED)) {
                timeout.close();
                given.complete(null);
                onEnd.accept(this);
            }
            return result;
        });
    }

    /**
     * Returns the failure as the consumer should see it: whether it has lost the task, or its own result was refused.
     */
    private QuorateException explained(QuorateException failure) {
        boolean lost = failure instanceof SessionExpiredException
                || failure instanceof SessionClosedException
                || (failure instanceof CommitFailedException refused
                        && (refused.key().equals(task.key())
                                || refused.key().equals(place.guard().key())));
        return lost ? lostException() : failure;
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        return closeAs(store.failed(task, options));
    }

    @Override
    public void close() {
        closeAsync();
    }

    @Override
    public CompletableFuture<Void> releaseAsync() {
        return closeAs(store.released(task));
    }

    @Override
    public void release() {
        var unused = releaseAsync();
    }

    private CompletableFuture<Void> closeAs(StoredTask next) {
        if (isHeld()) {
            giveBack(LossCause.RELEASED, next);
        } else if (!isOver()) {
            // The backend frees the task together with the place of this client.
            given.complete(null);
        }
        return given.copy();
    }

    /** Gives back a task that no caller has received, so that this delivery does not count. */
    void withdraw() {
        giveBack(LossCause.RELEASED, store.withdrawn(task));
    }

    /** Gives the task back without a failure, because the client closes. */
    void shutDown() {
        giveBack(LossCause.SESSION_CLOSED, store.released(task));
    }

    /** Ends the lease before any other consumer can get the task. Returns false if it had ended before. */
    private boolean giveBack(LossCause cause, StoredTask next) {
        if (!end.compareAndSet(null, cause)) {
            return false;
        }
        returned = next;
        timeout.close();
        if (cause != LossCause.RELEASED) {
            loss.complete(cause);
        }
        giveBack(next);
        return true;
    }

    /**
     * Stores the next version. Repeats that until the backend confirms it, because the task would otherwise stay with
     * this client.
     */
    private void giveBack(StoredTask next) {
        Session session = place.session();
        session.commit(TaskStore.replacing(task, next).build()).whenComplete((done, failure) -> {
            if (failure == null
                    || Failures.of(failure) instanceof CommitFailedException
                    || session.state().isTerminal()) {
                given.complete(null);
                onEnd.accept(this);
            } else {
                context.schedule(PAUSE, () -> giveBack(next));
            }
        });
    }
}
