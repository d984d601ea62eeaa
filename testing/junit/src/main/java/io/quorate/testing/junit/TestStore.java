package io.quorate.testing.junit;

import static io.quorate.internal.Printable.printable;

import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.Blocking;
import io.quorate.spi.kit.StoreConnection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;

/**
 * A namespace in a real store, such as PostgreSQL, whose clients fail on command. It changes nothing outside that
 * namespace. Thread-safe.
 */
@ForAuthors
public final class TestStore implements AutoCloseable {

    private static final Logger log = EscapingLogger.of(TestStore.class);

    private static final int LIMIT_SECONDS = 30;

    /** Short, because a container may have stopped before the store is closed. */
    private static final int CLEAN_UP_SECONDS = 3;

    private final Backend backend;
    private final BiFunction<SessionOptions, UnaryOperator<StoreConnection>, CompletableFuture<Session>> opener;
    private final Key namespace;
    private final Faults faults;
    private final Set<StoreClient> clients = ConcurrentHashMap.newKeySet();

    /**
     * Creates a store, which then owns the backend. It contacts nothing yet.
     *
     * @param opener opens a session of the backend on a wrapper of its connection
     * @param name the name of a key below the root that no other client uses
     */
    public TestStore(
            Backend backend,
            BiFunction<SessionOptions, UnaryOperator<StoreConnection>, CompletableFuture<Session>> opener,
            String name) {
        this.backend = backend;
        this.opener = opener;
        this.namespace = Key.ROOT.child(name);
        this.faults = new Faults(null, this, new FaultHistory(Ticker.system()));
    }

    /** Returns a new backend for one client. The client's namespace lies below that of this store. */
    public Backend newClient() {
        StoreClient client = new StoreClient(this, backend);
        clients.add(client);
        return client;
    }

    /** Returns the faults of the clients. */
    public Faults faults() {
        return faults;
    }

    static UnsupportedOperationException refusal() {
        return new UnsupportedOperationException("this fault needs the quorum in memory, but the test runs on"
                + " PostgreSQL. Pass a Quorate to expire, cut, pause or loseReplyAfterCommit. Or set"
                + " quorate.uri=embedded: in the test, which then has no fenced transactions");
    }

    CompletableFuture<Session> open(SessionOptions options, UnaryOperator<StoreConnection> wrapper) {
        Key below = options.namespace().isRoot()
                ? namespace
                : namespace.resolve(options.namespace().toString());
        return opener.apply(options.toBuilder().namespace(below).build(), wrapper);
    }

    StoreClient clientOf(Quorate client) {
        return TestEnsemble.sessionOf(client)
                .unwrap(StoreClient.class)
                .filter(found -> found.belongsTo(this))
                .orElseThrow(() -> new IllegalArgumentException(
                        "the client is not of this test: open it on the backend of the test"));
    }

    /** Ends the session of a client. Waits until all clients have noticed, except those that a fault keeps from it. */
    void expire(Quorate client) {
        StoreClient owner = clientOf(client);
        Session session = TestEnsemble.sessionOf(client);
        // A rival that has asked for the lock must be in the queue before the holder can join it again.
        awaitCaughtUp(List.of());
        await("the session has ended", backend.endSession(session.id()));
        if (owner.isReachable()) {
            StoreClient.awaitState(session, SessionState::isTerminal);
        }
        awaitCaughtUp(owner.isReachable() ? List.of(client) : List.of());
    }

    private void awaitCaughtUp(List<Quorate> withCallbacks) {
        List<Session> sessions = clients.stream()
                .filter(StoreClient::isReachable)
                .flatMap(StoreClient::openSessions)
                .toList();
        new Consequences(Ticker.system(), sessions, withCallbacks).awaitCaughtUp(sessions);
    }

    static void await(String event, CompletableFuture<?> future) {
        try {
            Blocking.get(future, LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(printable("interrupted while waiting until " + event), e);
        } catch (ExecutionException | TimeoutException e) {
            throw new AssertionError(printable("this did not happen: " + event), e);
        }
    }

    /** Deletes the namespace if the store answers, and closes the backend. */
    @Override
    public void close() {
        try (backend) {
            faults.heal();
            Session session = Blocking.get(
                    backend.open(SessionOptions.builder("test").build()), CLEAN_UP_SECONDS, TimeUnit.SECONDS);
            for (Key key :
                    Blocking.get(session.snapshot(namespace), CLEAN_UP_SECONDS, TimeUnit.SECONDS).entries().stream()
                            .map(Entry::key)
                            .sorted(Comparator.reverseOrder())
                            .toList()) {
                // The store removes an empty queue by itself, so the key may be gone.
                Blocking.get(
                        session.commit(Commit.builder().delete(key).build()).handle((result, failure) -> true),
                        CLEAN_UP_SECONDS,
                        TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            log.info("The namespace {} of a test was not deleted: {}", namespace, e.toString());
        }
    }
}
