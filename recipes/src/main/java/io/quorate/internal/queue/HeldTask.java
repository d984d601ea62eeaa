package io.quorate.internal.queue;

import static io.quorate.spi.internal.Printable.printable;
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
import io.quorate.internal.Client;
import io.quorate.internal.Failures;
import io.quorate.internal.Ownership;
import io.quorate.internal.SerialExecutor;
import io.quorate.internal.Signal;
import io.quorate.lease.Lease;
import io.quorate.queue.TaskLease;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** A task that this client has taken. It is held as long as the client has its place among the consumers, and the task is neither done nor given back. */
final class HeldTask implements TaskLease {

    /** How long to wait before a task is given back again after the backend has refused it. */
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final Client client;
    private final TaskStore store;
    private final ConsumerPlace place;
    private final StoredTask task;
    private final long token;
    private final Bytes payload;
    private final Consumer<HeldTask> onEnd;
    private final Signal<LossCause> loss;

    /** Whether the task is done or was given back. */
    private final AtomicBoolean over = new AtomicBoolean();

    private final CompletableFuture<Void> given = new CompletableFuture<>();

    /**
     * Creates it.
     *
     * @param place the place of the client among the consumers
     * @param task the version of the task that names this client
     * @param token the revision of that version
     * @param onEnd called by any thread when the task is done or was given back
     */
    HeldTask(
            Client client,
            TaskStore store,
            ConsumerPlace place,
            StoredTask task,
            long token,
            Bytes payload,
            Consumer<HeldTask> onEnd) {
        this.client = client;
        this.store = store;
        this.place = place;
        this.task = task;
        this.token = token;
        this.payload = payload;
        this.onEnd = onEnd;
        this.loss = new Signal<>(what(), new SerialExecutor(what(), client.callbackExecutor()));
    }

    private String what() {
        return "task " + task.id() + " of " + store;
    }

    /** The client has lost its place among the consumers. */
    void lost(LossCause cause) {
        if (!over.get()) {
            loss.give(cause);
        }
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
        return over.get() ? Lease.State.RELEASED : place.ownership().state();
    }

    @Override
    public boolean isHeld() {
        return !over.get() && place.ownership().isHeld();
    }

    @Override
    public void ensureHeld() {
        if (!isHeld()) {
            throw lostException();
        }
    }

    @Override
    public void ensureHeld(Duration atLeast) {
        Ownership.ensureHeld(this, what(), atLeast);
    }

    private OwnershipLostException lostException() {
        LossCause cause =
                over.get() ? LossCause.RELEASED : place.ownership().lossCause().orElse(LossCause.ENTRY_DELETED);
        return new OwnershipLostException(what(), token, cause.description());
    }

    @Override
    public Duration remaining() {
        return over.get() ? Duration.ZERO : place.ownership().remaining();
    }

    @Override
    public Guard guard() {
        return Guard.allOf(List.of(place.guard(), new Guard.HeldBy(task.key(), token)));
    }

    @Override
    public Subscription onLost(Consumer<LossCause> callback) {
        requireNonNull(callback, "callback");
        return loss.register(callback);
    }

    // ---- the end

    @Override
    public void done() throws InterruptedException {
        finish(List.of(), List.of());
    }

    @Override
    public CompletableFuture<Void> doneAsync() {
        return client.handedOver(finishing(List.of(), List.of()).thenApply(done -> null));
    }

    @Override
    public CommitResult done(Commit result) throws InterruptedException {
        return finish(result.guards(), result.ops());
    }

    @Override
    public CompletableFuture<CommitResult> doneAsync(Commit result) {
        return client.handedOver(finishing(result.guards(), result.ops()));
    }

    private CommitResult finish(List<Guard> guards, List<Op> changes) throws InterruptedException {
        return client.change(
                () -> finishing(guards, changes),
                "the end of " + what(),
                "a consumer receives the task again if it did not happen");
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
            if (over.compareAndSet(false, true)) {
                given.complete(null);
                onEnd.accept(this);
            }
            return result;
        });
    }

    /** Returns the failure as the consumer should see it: whether it has lost the task, or its own result was refused. */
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
        if (isHeld() && over.compareAndSet(false, true)) {
            giveBack(store.returned(task, task.deliveries()));
        } else if (!over.get()) {
            // The backend frees the task together with the place of this client.
            given.complete(null);
        }
        return given.copy();
    }

    @Override
    public void close() {
        closeAsync();
    }

    /** Gives back a task that no caller has received, so that this delivery does not count. */
    void withdraw() {
        if (over.compareAndSet(false, true)) {
            giveBack(store.returned(task, task.deliveries() - 1));
        }
    }

    /** Stores the next version. Repeats that until the backend confirms it, because the task would otherwise stay with this client. */
    private void giveBack(StoredTask next) {
        Session session = place.session();
        session.commit(TaskStore.replacing(task, next).build()).whenComplete((done, failure) -> {
            if (failure == null
                    || Failures.of(failure) instanceof CommitFailedException
                    || session.state().isTerminal()) {
                given.complete(null);
                onEnd.accept(this);
            } else {
                client.after(PAUSE, () -> giveBack(next));
            }
        });
    }

    /** Describes the task, with its token. */
    @Override
    public String toString() {
        return printable(what() + " (token " + token + ", " + state() + ")");
    }
}
