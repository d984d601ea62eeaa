package io.quorate.breaker.guard;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.spi.EnqueueAttempt;
import io.quorate.spi.ForwardingSession;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Snapshot;
import io.quorate.spi.Ticket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A session of a {@link GuardedBackend}. While the backend's circuit is open, it refuses new work. It never refuses to
 * remove a ticket (a place in the queue of a lock), or to read a queue in which this session has one. Otherwise an open
 * circuit would keep locks from being released or granted. Safe for use by many threads.
 */
final class GuardedSession extends ForwardingSession {

    private final BackendCircuit circuit;
    private final QueuesWithTickets queues = new QueuesWithTickets();

    GuardedSession(Session session, BackendCircuit circuit) {
        super(session);
        this.circuit = circuit;
    }

    // ---------------------------------------------------------------- refused while the circuit is open

    @Override
    public CompletableFuture<Optional<Entry>> get(Key key, Read mode) {
        // A waiter reads its ticket to prove that it may proceed. Without an answer it would wait for ever.
        boolean waits = key.parent().map(queues::include).orElse(false);
        return waits ? passed(() -> session.get(key, mode)) : guarded(() -> session.get(key, mode));
    }

    @Override
    public CompletableFuture<Listing> list(Key parent, Listing.Content content, Read mode) {
        return queues.include(parent)
                ? passed(() -> session.list(parent, content, mode))
                : guarded(() -> session.list(parent, content, mode));
    }

    @Override
    public CompletableFuture<Snapshot> snapshot(Key prefix) {
        return guarded(() -> session.snapshot(prefix));
    }

    @Override
    public CompletableFuture<CommitResult> commit(Commit commit) {
        return guarded(() -> session.commit(commit));
    }

    @Override
    public CompletableFuture<List<Ticket>> enqueueAll(
            List<Key> keys, String label, @Nullable Bytes value, boolean listsAhead) {
        return guarded(() -> {
            CompletableFuture<List<Ticket>> tickets = session.enqueueAll(keys, label, value, listsAhead);
            follow(keys, tickets, all -> all);
            return tickets;
        });
    }

    /** Notes the queues before the answer arrives, because the caller may read them as soon as it has the ticket. */
    private <T> void follow(List<Key> keys, CompletableFuture<T> answer, Function<T, List<Ticket>> ticketsOf) {
        keys.forEach(queue -> queues.add(queue, answer));
        answer.whenComplete((result, failure) -> {
            if (result != null) {
                ticketsOf.apply(result).forEach(ticket -> queues.add(ticket.queue(), ticket.key()));
            }
            keys.forEach(queue -> queues.remove(queue, answer));
        });
    }

    /** Runs an operation and counts its outcome if the circuit is closed. Otherwise fails it without sending it. */
    private <T> CompletableFuture<T> guarded(Supplier<CompletableFuture<T>> operation) {
        CompletableFuture<T> result = circuit.tryStart(operation);
        if (result != null) {
            return result;
        }
        // An ended session fails the operation itself. The caller needs that failure, not advice to retry.
        return session.state().isTerminal() ? operation.get() : CompletableFuture.failedFuture(circuit.refusal());
    }

    // ---------------------------------------------------------------- never refused

    /** Always runs an operation. Unless the circuit is closed, {@code tryStart} returns null and it runs uncounted. */
    private <T> CompletableFuture<T> passed(Supplier<CompletableFuture<T>> operation) {
        CompletableFuture<T> result = circuit.tryStart(operation);
        return result == null ? operation.get() : result;
    }

    /** An open circuit would refuse that operation, but may exempt the listing that replaces it. */
    @Override
    public boolean canEnqueueIfEmpty() {
        return circuit.admitsCalls() && session.canEnqueueIfEmpty();
    }

    @Override
    public CompletableFuture<EnqueueAttempt> enqueueIfEmpty(List<Key> keys, String label, @Nullable Bytes value) {
        return guarded(() -> {
            CompletableFuture<EnqueueAttempt> attempt = session.enqueueIfEmpty(keys, label, value);
            follow(keys, attempt, EnqueueAttempt::tickets);
            return attempt;
        });
    }

    /** Removes a ticket. Even if that fails, the caller no longer waits, so the ticket stops exempting reads. */
    @Override
    public CompletableFuture<Void> dequeue(Ticket ticket) {
        CompletableFuture<Void> removed = passed(() -> session.dequeue(ticket));
        removed.whenComplete((done, failure) -> queues.remove(ticket.queue(), ticket.key()));
        return removed;
    }
}
