package io.quorate.testing.junit;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.recipe.CallInterceptor;
import io.quorate.recipe.RecipeHost;
import io.quorate.spi.Backend;
import io.quorate.spi.ForwardingSession;
import io.quorate.spi.Listing;
import io.quorate.spi.Place;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Snapshot;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchListener;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a session for tests with {@link EveryFault}. It supplies the client's interceptor, counts the requests, and
 * ends on command. Thread-safe.
 */
final class SweptSession extends ForwardingSession {

    private final Backend backend;
    private final SweptClient client;
    private final AtomicLong requests = new AtomicLong();

    SweptSession(Session session, Backend backend, SweptClient client) {
        super(session);
        this.backend = backend;
        this.client = client;
    }

    /** Returns the session of a client, which opens one if it has none. */
    static CompletableFuture<SweptSession> of(RecipeHost client) {
        return client.context()
                .session()
                .thenApply(open -> open.unwrap(SweptSession.class).orElseThrow());
    }

    /** Ends this session from outside. The future completes when its entries are gone and its client knows it. */
    CompletableFuture<Void> end() {
        CompletableFuture<Void> seen = new CompletableFuture<>();
        session.onState(state -> {
            if (state.isTerminal()) {
                seen.complete(null);
            }
        });
        if (session.state().isTerminal()) {
            seen.complete(null);
        }
        return backend.endSession(id()).thenCompose(ended -> {
            // Any read makes the client notice the end now, instead of at its next renewal.
            session.get(Place.USED, Read.LATEST);
            return seen;
        });
    }

    /** Returns the number of requests so far. */
    long requests() {
        return requests.get();
    }

    /** Returns the wrapped session, for the sweep's own requests. */
    Session uncounted() {
        return session;
    }

    private Session counted() {
        requests.incrementAndGet();
        return session;
    }

    @Override
    public CompletableFuture<Optional<Entry>> get(Key key, Read mode) {
        return counted().get(key, mode);
    }

    @Override
    public CompletableFuture<Listing> list(Key parent, Listing.Content content, Read mode) {
        return counted().list(parent, content, mode);
    }

    @Override
    public CompletableFuture<Snapshot> snapshot(Key prefix) {
        return counted().snapshot(prefix);
    }

    @Override
    public CompletableFuture<CommitResult> commit(Commit commit) {
        return counted().commit(commit);
    }

    @Override
    public CompletableFuture<List<Ticket>> enqueueAll(
            List<Key> queues, String label, @Nullable Bytes value, boolean listsAhead) {
        CompletableFuture<List<Ticket>> reply = counted().enqueueAll(queues, label, value, listsAhead);
        reply.thenAccept(tickets -> tickets.forEach(client::onTicket));
        return reply;
    }

    @Override
    public CompletableFuture<Void> dequeue(Ticket ticket) {
        return counted().dequeue(ticket);
    }

    @Override
    public Watch watch(Key key, Watch.Scope scope, WatchListener listener) {
        return counted().watch(key, scope, listener);
    }

    @Override
    public <T> Optional<T> unwrap(Class<T> type) {
        if (type == CallInterceptor.class) {
            return Optional.of(type.cast(client));
        }
        return type == SweptSession.class ? Optional.of(type.cast(this)) : session.unwrap(type);
    }
}
