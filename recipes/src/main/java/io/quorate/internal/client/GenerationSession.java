package io.quorate.internal.client;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.SessionExpiredException;
import io.quorate.Subscription;
import io.quorate.recipe.Failures;
import io.quorate.recipe.GenerationWatch;
import io.quorate.spi.EnqueueAttempt;
import io.quorate.spi.ForwardingSession;
import io.quorate.spi.Generation;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Snapshot;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import io.quorate.spi.kit.SessionLifecycle;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Wraps each session of a client, and binds it to the {@link Generation} of its namespace. Each restore from a backup,
 * and each move of the data to another backend, begins a new generation, with an offset that keeps revisions rising.
 * This session applies the offset, and expires as soon as a restore or a move begins.
 *
 * <p>The backend reports that change before any later commit or ticket. So a write that succeeds here happened before
 * the change, and a move copies it. A ticket is a session's entry in a queue, such as that of a lock. Leases end before
 * the backend removes their tickets, so a move only has to wait until the tickets are gone.
 */
final class GenerationSession extends ForwardingSession {

    private final SessionLifecycle lifecycle;

    /** Writes an entry after the session's first ticket, by which tools see that the namespace is in use. */
    private final NamespaceMark mark;

    private volatile Generation generation = Generation.FIRST;

    /** Whether a restore or a move has begun. The wrapped session may still be open. */
    private volatile boolean isOutdated;

    private GenerationSession(Session session) {
        super(session);
        this.lifecycle = new SessionLifecycle(session.id());
        this.mark = new NamespaceMark(session);
    }

    /** Wraps a session that was just opened. The future fails if clients may not use the namespace. */
    static CompletableFuture<Session> of(Session session) {
        GenerationSession bound = new GenerationSession(session);
        session.onState(bound.lifecycle::publish);
        return GenerationWatch.start(session, bound::expire).thenApply(nested -> {
            // The namespace and each one above it may have a generation.
            bound.generation = GenerationWatch.combine(nested);
            bound.generation.ensureActive();
            return bound;
        });
    }

    private void expire() {
        if (!state().isTerminal()) {
            isOutdated = true;
            lifecycle.publish(SessionState.EXPIRED);
            session.closeAsync();
        }
    }

    @Override
    public SessionState state() {
        return isOutdated ? SessionState.EXPIRED : session.state();
    }

    @Override
    public Subscription onState(Consumer<SessionState> listener) {
        return lifecycle.onState(listener);
    }

    @Override
    public <T> Optional<T> unwrap(Class<T> type) {
        return type == Generation.class ? Optional.of(type.cast(generation)) : session.unwrap(type);
    }

    @Override
    public CompletableFuture<Optional<Entry>> get(Key key, Read mode) {
        return relay(session.get(key, mode), entry -> entry.map(generation::toClient));
    }

    @Override
    public CompletableFuture<Listing> list(Key parent, Listing.Content content, Read mode) {
        return relay(session.list(parent, content, mode), listing -> Revisions.toClient(generation, listing));
    }

    @Override
    public CompletableFuture<Snapshot> snapshot(Key prefix) {
        return relay(session.snapshot(prefix), snapshot -> Revisions.toClient(generation, snapshot));
    }

    @Override
    public CompletableFuture<CommitResult> commit(Commit commit) {
        if (isOutdated) {
            return CompletableFuture.failedFuture(expired());
        }
        CompletableFuture<CommitResult> request = session.commit(Revisions.toBackend(generation, commit));
        CompletableFuture<CommitResult> result = cancelling(request);
        request.whenComplete((done, failure) -> {
            if (isOutdated && (failure == null || Failures.cause(failure) instanceof OutcomeUnknownException)) {
                result.completeExceptionally(new OutcomeUnknownException(
                        "a restore or a move began during the commit, which the new data may or may not contain;"
                                + " read before retrying",
                        failure));
            } else if (failure == null) {
                result.complete(new CommitResult(generation.toClient(done.revision())));
            } else {
                result.completeExceptionally(isOutdated ? expired() : Revisions.toClient(generation, commit, failure));
            }
        });
        return result;
    }

    @Override
    public CompletableFuture<List<Ticket>> enqueueAll(
            List<Key> queues, String label, @Nullable Bytes value, boolean listsAhead) {
        return relay(
                session.enqueueAll(queues, label, value, listsAhead),
                tickets -> Revisions.toClient(generation, tickets),
                mark::create,
                tickets -> tickets.forEach(session::dequeue));
    }

    @Override
    public boolean canEnqueueIfEmpty() {
        return session.canEnqueueIfEmpty();
    }

    @Override
    public CompletableFuture<EnqueueAttempt> enqueueIfEmpty(List<Key> queues, String label, @Nullable Bytes value) {
        return relay(
                session.enqueueIfEmpty(queues, label, value),
                attempt -> new EnqueueAttempt(Revisions.toClient(generation, attempt.tickets()), attempt.occupants()),
                mark::create,
                attempt -> attempt.tickets().forEach(session::dequeue));
    }

    @Override
    public CompletableFuture<Void> dequeue(Ticket ticket) {
        return relay(session.dequeue(Revisions.toBackend(generation, ticket)), UnaryOperator.identity());
    }

    @Override
    public Watch watch(Key key, Watch.Scope scope, WatchListener listener) {
        requireNonNull(listener, "listener");
        try {
            return session.watch(key, scope, new Batches(listener));
        } catch (SessionClosedException e) {
            throw isOutdated ? expired() : e;
        }
    }

    private <T extends @Nullable Object> CompletableFuture<T> relay(
            CompletableFuture<T> request, UnaryOperator<T> translation) {
        return relay(request, translation, () -> {}, unwanted -> {});
    }

    /** Translates the result of a request, and discards it if the caller has just given up. */
    private <T extends @Nullable Object> CompletableFuture<T> relay(
            CompletableFuture<T> request, UnaryOperator<T> translation, Runnable onSuccess, Consumer<T> discard) {
        CompletableFuture<T> result = cancelling(request);
        request.whenComplete((value, failure) -> {
            if (isOutdated) {
                result.completeExceptionally(expired());
            } else if (failure != null) {
                result.completeExceptionally(failure);
            } else {
                onSuccess.run();
                if (!result.complete(generation.offset() == 0 ? value : translation.apply(value))) {
                    discard.accept(value);
                }
            }
        });
        return result;
    }

    /** Returns a future that cancels a request if the caller cancels it. */
    private static <T extends @Nullable Object> CompletableFuture<T> cancelling(CompletableFuture<T> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        result.whenComplete((value, failure) -> {
            if (!request.isDone()) {
                request.cancel(false);
            }
        });
        return result;
    }

    private SessionExpiredException expired() {
        return new SessionExpiredException(id());
    }

    /** Passes on the batches of this generation. */
    private final class Batches implements WatchListener {

        private final WatchListener listener;

        Batches(WatchListener listener) {
            this.listener = listener;
        }

        @Override
        public void onBatch(WatchBatch batch) {
            if (!isOutdated) {
                listener.onBatch(generation.offset() == 0 ? batch : Revisions.toClient(generation, batch));
            }
        }

        @Override
        public void onEnd(QuorateException cause) {
            listener.onEnd(isOutdated ? expired() : cause);
        }
    }
}
