package io.quorate.internal.client;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.spi.EnqueueAttempt;
import io.quorate.spi.ForwardingSession;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionEvent;
import io.quorate.spi.SessionEvent.Operation;
import io.quorate.spi.SessionEvent.OperationEnded;
import io.quorate.spi.SessionEvent.Result;
import io.quorate.spi.SessionState;
import io.quorate.spi.Snapshot;
import io.quorate.spi.Ticket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Reports the states and operations of a session to the user's listener. The client wraps its session in this class if
 * it has a listener. Each method returns the future of the wrapped session.
 */
final class ObservedSession extends ForwardingSession {

    private final Events events;

    private ObservedSession(Session session, Events events) {
        super(session);
        this.events = events;
    }

    /** Wraps a session that was just opened, and reports that. */
    static ObservedSession of(Session session, Events events) {
        ObservedSession observed = new ObservedSession(session, events);
        observed.report(SessionState.CONNECTED);
        session.onState(observed::report);
        return observed;
    }

    @Override
    public CompletableFuture<Optional<Entry>> get(Key key, Read mode) {
        return observed(Operation.GET, begun(), session.get(key, mode));
    }

    @Override
    public CompletableFuture<Listing> list(Key parent, Listing.Content content, Read mode) {
        return observed(Operation.LIST, begun(), session.list(parent, content, mode));
    }

    @Override
    public CompletableFuture<Snapshot> snapshot(Key prefix) {
        return observed(Operation.SNAPSHOT, begun(), session.snapshot(prefix));
    }

    @Override
    public CompletableFuture<CommitResult> commit(Commit commit) {
        return observed(Operation.COMMIT, begun(), session.commit(commit));
    }

    @Override
    public CompletableFuture<List<Ticket>> enqueueAll(
            List<Key> queues, String label, @Nullable Bytes value, boolean listsAhead) {
        return observed(Operation.ENQUEUE, begun(), session.enqueueAll(queues, label, value, listsAhead));
    }

    @Override
    public boolean canEnqueueIfEmpty() {
        return session.canEnqueueIfEmpty();
    }

    @Override
    public CompletableFuture<EnqueueAttempt> enqueueIfEmpty(List<Key> queues, String label, @Nullable Bytes value) {
        return observed(Operation.ENQUEUE, begun(), session.enqueueIfEmpty(queues, label, value));
    }

    @Override
    public CompletableFuture<Void> dequeue(Ticket ticket) {
        return observed(Operation.DEQUEUE, begun(), session.dequeue(ticket));
    }

    private long begun() {
        return session.ticker().nanos();
    }

    private <T> CompletableFuture<T> observed(Operation operation, long begun, CompletableFuture<T> result) {
        // Returns the session's future itself, because completing that one cancels the operation.
        result.whenComplete((value, failure) -> {
            Duration took = Duration.ofNanos(Math.max(0, session.ticker().nanos() - begun));
            events.emit(
                    failure == null
                            ? new OperationEnded(operation, took, Result.DONE, Optional.empty())
                            : failed(operation, took, failure));
        });
        return result;
    }

    private static OperationEnded failed(Operation operation, Duration took, Throwable failure) {
        if (failure instanceof QuorateException known) {
            Result outcome = switch (known.outcome()) {
                case DID_NOT_HAPPEN -> Result.DID_NOT_HAPPEN;
                case UNKNOWN -> Result.UNKNOWN;
                case GONE -> Result.SESSION_GONE;
            };
            return new OperationEnded(operation, took, outcome, Optional.of(known));
        }
        boolean given = failure instanceof CancellationException || failure instanceof TimeoutException;
        return new OperationEnded(operation, took, given ? Result.CANCELLED : Result.UNKNOWN, Optional.empty());
    }

    private void report(SessionState state) {
        events.emit(new SessionEvent.Changed(session.id(), state));
    }
}
