package io.quorate.barrier;

import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionExpiredException;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SessionLoop;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Ticket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The ticket of one barrier {@link Party}: its entry in the barrier's queue, which ends with the session. This class
 * repeats the request until the backend has created the ticket, and deletes it at the end.
 *
 * <p>Unlike a {@link io.quorate.recipe.PersistentTicket}, it does not replace a lost ticket by itself: only the party
 * knows whether that ticket was in a round. Confined to the party's serial executor.
 */
final class PartyTicket {

    /** Receives the outcome of a request, on the serial executor. */
    interface Listener {

        /**
         * Called when the ticket exists.
         *
         * @param round the entry of the queue, which was read together with the request; empty except for the first
         *     ticket
         */
        void onTicket(Ticket ticket, CompletableFuture<Optional<Entry>> round);

        /** Called when an attempt has failed and another one follows. */
        void onRetry();

        /** Called when the request has failed for good. */
        void onFailure(QuorateException cause);
    }

    private final Executor serialExecutor;
    private final Key queue;
    private final int parties;
    private final Bytes value;
    private final Listener listener;
    private final SessionLoop sessions;
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private volatile @Nullable Session session;
    private @Nullable CompletableFuture<List<Ticket>> request;
    private @Nullable Ticket ticket;
    private boolean isFirst = true;
    private boolean isClosed;

    PartyTicket(RecipeContext context, Executor serialExecutor, Key queue, int parties, Listener listener) {
        this.serialExecutor = serialExecutor;
        this.queue = queue;
        this.parties = parties;
        this.value = Bytes.utf8(context.sessionOptions().ownerName());
        this.listener = listener;
        this.sessions = new SessionLoop(context, serialExecutor, this::enqueue, this::paused);
    }

    /** Returns the ticket, or {@code null} if there is none at the moment. */
    @Nullable
    Ticket current() {
        return ticket;
    }

    /** Returns the session that owns the current ticket. */
    Session session() {
        return requireNonNull(session);
    }

    /** Returns whether the session of the ticket cannot have expired. Unlike the other methods, it is thread-safe. */
    boolean isSessionProven() {
        Session on = session;
        return on != null
                && !on.state().isTerminal()
                && on.provenUntilNanos() - on.ticker().nanos() > 0;
    }

    /** Returns the plain value of the ticket: the owner name, without the marks that parties add later. */
    Bytes value() {
        return value;
    }

    /** Returns whether the backend has a request that it has not answered. */
    boolean isOnItsWay() {
        return request != null;
    }

    /** Returns why the last attempt failed; empty once there is a ticket. */
    Optional<QuorateException> lastFailure() {
        return sessions.lastFailure();
    }

    /** Requests a ticket. The party must have none. */
    void request() {
        sessions.connect();
    }

    /** Forgets a ticket that the backend no longer has. */
    void forget() {
        ticket = null;
    }

    private void enqueue(Session on) {
        CompletableFuture<List<Ticket>> sent;
        CompletableFuture<Optional<Entry>> round;
        try {
            // A party that needs a second ticket watches the queue, and knows the round and the others from there.
            // The label becomes part of the ticket's name. It has the number of parties, and hashes of the owner and
            // the session.
            String label = Round.label(parties) + Namesakes.labelSuffix(value, on.id());
            sent = on.enqueueAll(List.of(queue), label, value, isFirst);
            round = isFirst ? on.get(queue, Read.ANY) : CompletableFuture.completedFuture(Optional.empty());
        } catch (RuntimeException e) {
            failed(Failures.of(e));
            return;
        }
        session = on;
        request = sent;
        sent.whenComplete((tickets, failure) -> serialExecutor.execute(() -> {
            request = null;
            ticket = tickets == null ? null : tickets.get(0);
            if (isClosed) {
                release();
            } else if (tickets == null) {
                failed(Failures.of(failure));
            } else {
                isFirst = false;
                sessions.succeeded();
                listener.onTicket(tickets.get(0), round);
            }
        }));
    }

    private void failed(QuorateException cause) {
        if (cause instanceof SessionExpiredException || cause instanceof BackendUnavailableException) {
            sessions.retry(cause);
            listener.onRetry();
        } else {
            listener.onFailure(cause);
        }
    }

    private void paused(QuorateException cause) {
        if (sessions.isClosed()) {
            listener.onFailure(cause);
        }
    }

    /** Releases the ticket and requests no other. The future completes when the ticket is gone; it never fails. */
    CompletableFuture<Void> close() {
        if (!isClosed) {
            isClosed = true;
            sessions.close();
            if (request == null) {
                release();
            } else {
                // If the cancellation comes too late, the ticket is released on arrival.
                request.cancel(false);
            }
        }
        return released;
    }

    private void release() {
        Ticket last = ticket;
        if (last == null) {
            released.complete(null);
        } else {
            session().dequeue(last).whenComplete((done, failure) -> released.complete(null));
        }
    }
}
