package io.quorate;

import io.quorate.internal.Await;
import io.quorate.internal.CallbackExecutor;
import io.quorate.internal.Client;
import io.quorate.internal.Delays;
import io.quorate.internal.Events;
import io.quorate.internal.Failures;
import io.quorate.internal.OpenRecipes;
import io.quorate.internal.SessionSource;
import io.quorate.spi.Backend;
import io.quorate.spi.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Creates the parts of a client, opens its first session, and closes everything in order. Safe for use by many threads. */
final class ClientLifecycle {

    private final SessionSource sessions;
    private final Client client;
    private final @Nullable Backend ownBackend;
    private final CallbackThreads threads;
    private final AtomicReference<@Nullable CompletableFuture<Void>> closing = new AtomicReference<>();

    /**
     * Creates the parts of a client, without a session.
     *
     * @param ownsBackend whether the backend is closed with the client
     * @throws IllegalArgumentException if the backend does not grant the session time-out
     */
    ClientLifecycle(Backend backend, QuorateOptions options, boolean ownsBackend) {
        backend.capabilities().check(options.sessionOptions());
        this.ownBackend = ownsBackend ? backend : null;
        // The time of the session comes first, because it needs no thread that could be refused as well.
        Delays retries = (task, delay) -> client().after(delay, task);
        this.threads = new CallbackThreads(options.ownerName(), retries);
        Executor chosen = options.callbackExecutor().orElse(threads.callbacks());
        CallbackExecutor callbacks = new CallbackExecutor(chosen, retries);
        Events events = options.listener()
                .map(listener -> Events.to(listener, callbacks))
                .orElse(Events.NONE);
        // A scheduler of the user's decides what time it is, as the world of a simulation does.
        Scheduler time = chosen instanceof Scheduler scheduler ? scheduler : null;
        this.sessions = new SessionSource(backend, options.sessionOptions(), events, time);
        this.client = new Client(
                sessions,
                Bytes.utf8(options.ownerName()),
                options.operationTimeout(),
                callbacks,
                new CallbackExecutor(threads.workers(), retries),
                events,
                time != null ? time::schedule : threads::schedule,
                new OpenRecipes());
    }

    Client client() {
        return client;
    }

    /** Opens the first session and waits for it. Closes the client if that fails. */
    Quorate open(Quorate quorate) throws InterruptedException {
        try {
            return Await.forever(sessions, openAsync(quorate));
        } catch (Throwable e) {
            closeOwnBackend();
            throw e;
        }
    }

    /** Opens the first session. The future completes with the client. If it fails or the caller cancels it, the client is closed. */
    CompletableFuture<Quorate> openAsync(Quorate quorate) {
        CompletableFuture<Quorate> opened = new CompletableFuture<>();
        opened.whenComplete((value, failure) -> {
            if (failure != null) {
                closeAsync();
            }
        });
        sessions.current().whenComplete((live, failure) -> {
            if (live == null) {
                opened.completeExceptionally(Failures.of(failure));
            } else if (!opened.complete(quorate)) {
                closeAsync();
            }
        });
        return opened;
    }

    /** Refuses to begin something that would outlast the client. */
    void refuseIfClosed() {
        if (closing.get() != null) {
            throw new SessionClosedException("this client is closed; open another");
        }
    }

    /** See {@link Quorate#closeAsync()}. */
    CompletableFuture<Void> closeAsync() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture<Void> earlier = closing.compareAndExchange(null, done);
        if (earlier != null) {
            return earlier.copy();
        }
        client.openRecipes().end().thenCompose(ended -> sessions.close()).whenComplete((closed, failure) -> {
            try {
                threads.shutdown();
                closeOwnBackend();
            } finally {
                done.complete(null);
            }
        });
        return done.copy();
    }

    /** See {@link Quorate#close()}. */
    void close() {
        boolean mayWait = !sessions.isOnLane()
                && !threads.isCurrent()
                && !client.callbackExecutor().isCurrent();
        long begun = sessions.ticker().nanos();
        CompletableFuture<Void> done = closeAsync();
        if (!mayWait) {
            return;
        }
        sessions.letTimePass(done, Await.FOREVER);
        done.join();
        sessions.join();
        threads.awaitEnd(client.operationTimeout().minusNanos(sessions.ticker().nanos() - begun));
        closeOwnBackend();
    }

    private void closeOwnBackend() {
        if (ownBackend != null) {
            ownBackend.close();
        }
    }
}
