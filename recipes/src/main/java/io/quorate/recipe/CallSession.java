package io.quorate.recipe;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.spi.ForwardingSession;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Snapshot;
import io.quorate.spi.Ticket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a session for the duration of one call with several steps. Cancelling the call cancels its commits, and
 * prevents further ones. A plain chain of futures would continue, because a stage does not cancel the stages before it.
 *
 * <p>Safe for use by many threads.
 */
@ForAuthors
public final class CallSession extends ForwardingSession {

    private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();

    private CallSession(Session session) {
        super(session);
    }

    /** Runs an operation as {@link RecipeContext#call} does. It sends no commit once the result is cancelled. */
    public static <T> CompletableFuture<T> run(
            RecipeContext context, Function<Session, CompletableFuture<T>> operation) {
        return context.call(session -> run(session, operation));
    }

    /** Runs an operation on one session. It sends no commit once the result is cancelled. */
    public static <T> CompletableFuture<T> run(Session session, Function<Session, CompletableFuture<T>> operation) {
        CallSession call = new CallSession(session);
        CompletableFuture<T> result = operation.apply(call);
        result.whenComplete((value, failure) -> {
            if (result.isCancelled()) {
                call.cancelled.complete(true);
            }
        });
        return result;
    }

    @Override
    public CompletableFuture<CommitResult> commit(Commit commit) {
        if (cancelled.isDone()) {
            return CompletableFuture.failedFuture(new CancellationException());
        }
        CompletableFuture<CommitResult> sent = session.commit(commit);
        cancelled.thenRun(() -> sent.cancel(false));
        return sent;
    }

    @Override
    public CompletableFuture<Optional<Entry>> get(Key key, Read mode) {
        return session.get(key, mode);
    }

    @Override
    public CompletableFuture<Listing> list(Key parent, Listing.Content content, Read mode) {
        return session.list(parent, content, mode);
    }

    @Override
    public CompletableFuture<Snapshot> snapshot(Key prefix) {
        return session.snapshot(prefix);
    }

    @Override
    public CompletableFuture<List<Ticket>> enqueueAll(
            List<Key> queues, String label, @Nullable Bytes value, boolean listsAhead) {
        return session.enqueueAll(queues, label, value, listsAhead);
    }

    @Override
    public CompletableFuture<Void> dequeue(Ticket ticket) {
        return session.dequeue(ticket);
    }
}
