package io.quorate.postgres;

import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.SessionId;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.OpenSession;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.ExchangeBackend;
import io.quorate.spi.kit.StoreConnection;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;

/**
 * Stores Quorate's state in PostgreSQL 14 or newer. The backend needs no extension and no superuser.
 *
 * <pre>{@code
 * try (Backend backend = PostgresBackend.create(dataSource);
 *         Quorate quorate = Quorate.open(backend)) {
 *     quorate.lock("orders/42").run(lease -> shipOrder(42));
 * }
 * }</pre>
 *
 * <p>With one client, the backend keeps two connections of the data source: one for the client's session, and one for
 * notifications. Each further session needs one more connection. {@link #describe()}, {@link #sessions()} and
 * {@link #endSession} briefly borrow another one. The backend restores the settings of each connection before it
 * returns the connection.
 *
 * <p>The session timeout can be 500 milliseconds to 1 minute. This class is thread-safe.
 *
 * <p>If a session's connection breaks while your pool is exhausted, the session switches to the notification
 * connection. You can lose your locks and other leases if that connection breaks too, or if a pooler such as PgBouncer
 * has no free server connection. To rule out both cases, pass a data source that only Quorate uses and that connects
 * directly to the server. Your own transactions can stay on your pool, because a {@link PostgresFence} works with any
 * connection to the same database.
 */
public final class PostgresBackend implements Backend {

    private static final Capabilities LIMITS = new Capabilities(
            Capabilities.DEFAULT_MAX_VALUE_BYTES,
            Capabilities.DEFAULT_MAX_COMMIT_SIZE,
            Duration.ofMillis(500),
            Duration.ofMinutes(1),
            SessionOptions.DEFAULT_TIMEOUT,
            /* watchIsWrite= */ true);

    private final Database database;
    private final Connections connections;
    private final ExchangeBackend exchanges;
    private final Notifications notifications;
    private final OperatorQueries operator;

    /** Creates a backend. Each session calls the function on its I/O thread, to choose its source of connections. */
    PostgresBackend(DataSource dataSource, PostgresOptions options, UnaryOperator<Connections> ofSession) {
        this.database = new Database(dataSource, options, Ticker.system());
        this.connections = new Connections(database);
        this.notifications = new Notifications(database, connections);
        this.operator = new OperatorQueries(database, connections, notifications::isNeeded);
        // A field and no superclass, because ExchangeBackend is not part of the stable API.
        this.exchanges = new ExchangeBackend(LIMITS, options.connectionTimeout(), Ticker.system()) {
            @Override
            protected StoreConnection connect(SessionOptions session, Runnable onNews) {
                return SessionConnection.open(database, ofSession.apply(connections), notifications, session, onNews);
            }

            @Override
            public CompletableFuture<BackendView> describe() {
                return operator.describe();
            }
        };
    }

    /**
     * Creates a backend with the default options. The backend does not connect yet, and never closes the data source.
     */
    public static PostgresBackend create(DataSource dataSource) {
        return create(dataSource, PostgresOptions.builder().build());
    }

    /** Creates a backend. The backend does not connect yet, and never closes the data source. */
    public static PostgresBackend create(DataSource dataSource, PostgresOptions options) {
        return new PostgresBackend(
                requireNonNull(dataSource, "dataSource"), requireNonNull(options, "options"), UnaryOperator.identity());
    }

    @Override
    @ForAuthors
    public CompletableFuture<Session> open(SessionOptions options) {
        return exchanges.open(options);
    }

    /** Opens a session on a wrapper of its connection. The test kit injects its faults in this way. */
    @ForAuthors
    public CompletableFuture<Session> open(SessionOptions options, UnaryOperator<StoreConnection> wrapper) {
        return exchanges.open(options, wrapper);
    }

    @Override
    @ForAuthors
    public Capabilities capabilities() {
        return exchanges.capabilities();
    }

    /**
     * Returns the servers, the database and the schema. It takes them from the JDBC URL of the data source, or of the
     * one that it wraps. If no usual getter returns a URL, it logs a warning and returns only the schema.
     */
    @Override
    @ForAuthors
    public String address() {
        return DatabaseAddress.of(database.dataSource(), database.options().schema());
    }

    /**
     * Describes the server as one member. Its alert reports writes that are held back after a failover, sessions that
     * have to wait and the transactions that block them, and an old snapshot that keeps dead rows from being removed.
     */
    @Override
    @ForAuthors
    public CompletableFuture<BackendView> describe() {
        return exchanges.describe();
    }

    @Override
    @ForAuthors
    public CompletableFuture<List<OpenSession>> sessions() {
        return operator.sessions();
    }

    @Override
    @ForAuthors
    public CompletableFuture<Set<SessionId>> overdueSessions() {
        return operator.overdueSessions();
    }

    @Override
    @ForAuthors
    public boolean canEndSessions() {
        return true;
    }

    @Override
    @ForAuthors
    public CompletableFuture<Void> endSession(SessionId session) {
        return operator.endSession(requireNonNull(session, "session"));
    }

    @Override
    public void close() {
        // The sessions close first, because they need connections to end on the server.
        exchanges.close();
        notifications.close();
        operator.close();
        connections.close();
    }
}
