package io.quorate.testing.junit;

import io.quorate.BackendUnavailableException;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.Subscription;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.OpenSession;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.kit.Blocking;
import io.quorate.spi.kit.Exchange;
import io.quorate.spi.kit.StoreConnection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The backend of one client of a {@link TestStore}. It opens sessions in the shared store through connections that fail
 * on command. Each fault returns the action that heals it. Faults may overlap, so it counts them. Thread-safe.
 */
final class StoreClient implements Backend {

    private final TestStore store;
    private final Backend shared;
    private final Set<Session> sessions = ConcurrentHashMap.newKeySet();
    private final AtomicInteger cuts = new AtomicInteger();
    private final AtomicInteger pauses = new AtomicInteger();

    /** One token for each reply to a write that is still to be lost. Healing removes its own token. */
    private final Queue<Object> lostReplies = new ConcurrentLinkedQueue<>();

    StoreClient(TestStore store, Backend shared) {
        this.store = store;
        this.shared = shared;
    }

    boolean belongsTo(TestStore other) {
        return store == other;
    }

    boolean isReachable() {
        return cuts.get() == 0 && pauses.get() == 0;
    }

    Stream<Session> openSessions() {
        return sessions.stream().filter(session -> !session.state().isTerminal());
    }

    /** Fails all requests from now on. Waits until the sessions have noticed, unless a pause blocks them. */
    Runnable cut() {
        cuts.incrementAndGet();
        if (pauses.get() == 0) {
            sessions.forEach(session -> awaitState(session, state -> state != SessionState.CONNECTED));
        }
        return cuts::decrementAndGet;
    }

    /** Blocks the event loops, which send the renewals and run the timers. */
    Runnable pause() {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        boolean isFirst = pauses.getAndIncrement() == 0;
        for (Session session : sessions) {
            CompletableFuture<Void> paused = afterQueuedTasks(session, () -> Blocking.join(resumed));
            // During an earlier pause, the event loop cannot begin this task.
            if (isFirst) {
                TestStore.await("the client is paused", paused);
            }
        }
        return () -> {
            pauses.decrementAndGet();
            resumed.complete(null);
        };
    }

    Runnable loseReply() {
        Object loss = new Object();
        lostReplies.add(loss);
        return () -> lostReplies.remove(loss);
    }

    /** Lets a session contact the store, and waits until its listeners know the resulting state. */
    static void awaitState(Session session, Predicate<SessionState> wanted) {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        Subscription listener = session.onState(state -> {
            if (wanted.test(state)) {
                reached.complete(null);
            }
        });
        CompletableFuture<?> contact = session.get(Key.of("/any"), Read.LATEST);
        try (listener) {
            if (!wanted.test(session.state())) {
                TestStore.await("the client has noticed the fault", reached);
            }
            TestStore.await(
                    "the client has reacted to the fault",
                    session.state().isTerminal() ? session.closeAsync() : afterQueuedTasks(session, () -> {}));
        } finally {
            contact.cancel(false);
        }
    }

    /** Runs a task on the event loop. The future completes just before it, or at once if the loop has ended. */
    private static CompletableFuture<Void> afterQueuedTasks(Session session, Runnable task) {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        try {
            session.eventLoop().execute(() -> {
                begun.complete(null);
                task.run();
            });
        } catch (RejectedExecutionException ended) {
            begun.complete(null);
        }
        return begun;
    }

    private static BackendUnavailableException lostConnection() {
        return new BackendUnavailableException("the test has closed the connection", null);
    }

    @Override
    public CompletableFuture<Session> open(SessionOptions options) {
        if (cuts.get() > 0) {
            return CompletableFuture.failedFuture(lostConnection());
        }
        sessions.removeIf(session -> session.state().isTerminal());
        CompletableFuture<Session> result = new CompletableFuture<>();
        store.open(options, Connection::new).whenComplete((session, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
                return;
            }
            sessions.add(session);
            if (!result.complete(session)) {
                session.close();
            }
        });
        return result;
    }

    @Override
    public Capabilities capabilities() {
        return shared.capabilities();
    }

    @Override
    public String address() {
        // A last good file of a test must not pass for that of the application.
        return shared.address() + "#test";
    }

    @Override
    public CompletableFuture<BackendView> describe() {
        return shared.describe();
    }

    @Override
    public CompletableFuture<List<OpenSession>> sessions() {
        return shared.sessions();
    }

    @Override
    public boolean canEndSessions() {
        return shared.canEndSessions();
    }

    @Override
    public CompletableFuture<Void> endSession(SessionId session) {
        return shared.endSession(session);
    }

    @Override
    public void close() {
        sessions.forEach(Session::close);
    }

    @Override
    public String toString() {
        return sessions.stream()
                .map(session -> session.options().ownerName())
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** Loses the requests and replies of one session. */
    private final class Connection implements StoreConnection {

        private final StoreConnection real;

        Connection(StoreConnection real) {
            this.real = real;
        }

        @Override
        public SessionId id() {
            return real.id();
        }

        @Override
        public <T> Optional<T> unwrap(Class<T> type) {
            return type == StoreClient.class ? Optional.of(type.cast(StoreClient.this)) : real.unwrap(type);
        }

        @Override
        public Exchange.Reply exchange(Exchange exchange) {
            requireNoCut();
            Exchange.Reply reply = real.exchange(exchange);
            // After a postponed reply, the store has only renewed the session, and gets the same writes again.
            if (!exchange.writes().isEmpty() && !reply.postponed() && lostReplies.poll() != null) {
                throw lostConnection();
            }
            return reply;
        }

        @Override
        public void endSession() {
            requireNoCut();
            real.endSession();
        }

        private void requireNoCut() {
            if (cuts.get() > 0) {
                throw lostConnection();
            }
        }

        @Override
        public void close() {
            real.close();
        }
    }
}
