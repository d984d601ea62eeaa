package io.quorate.testing.junit;

import io.quorate.SessionId;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.OpenSession;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;

/** Wraps the sessions of any backend for a sweep. Outside of a sweep, they only forward. */
final class SweptBackend implements Backend {

    private final Backend backend;
    private final boolean isOnlyForSweeps;

    /** A client opens all its sessions with the same options object, so they share one entry. */
    private final Map<SessionOptions, SweptClient> clients = Collections.synchronizedMap(new WeakHashMap<>());

    SweptBackend(Backend backend, boolean isOnlyForSweeps) {
        this.backend = backend;
        this.isOnlyForSweeps = isOnlyForSweeps;
    }

    @Override
    public CompletableFuture<Session> open(SessionOptions options) {
        SweptClient client = clients.computeIfAbsent(options, first -> new SweptClient(isOnlyForSweeps));
        // A paused process sends nothing: a leader latch, for one, must not join again before its rival.
        CompletableFuture<?> stall = client.endOfStall();
        CompletableFuture<Session> request =
                stall.isDone() ? backend.open(options) : stall.thenCompose(over -> backend.open(options));
        CompletableFuture<Session> result = request.thenApply(session -> new SweptSession(session, backend, client));
        result.whenComplete((session, failure) -> {
            if (result.isCancelled() && !request.cancel(false)) {
                request.thenAccept(Session::closeAsync);
            }
        });
        return result;
    }

    @Override
    public Capabilities capabilities() {
        return backend.capabilities();
    }

    @Override
    public String address() {
        return backend.address();
    }

    @Override
    public CompletableFuture<BackendView> describe() {
        return backend.describe();
    }

    @Override
    public CompletableFuture<List<OpenSession>> sessions() {
        return backend.sessions();
    }

    @Override
    public boolean canEndSessions() {
        return backend.canEndSessions();
    }

    @Override
    public CompletableFuture<Void> endSession(SessionId session) {
        return backend.endSession(session);
    }

    @Override
    public void close() {
        backend.close();
    }

    @Override
    public String toString() {
        return backend.toString();
    }
}
