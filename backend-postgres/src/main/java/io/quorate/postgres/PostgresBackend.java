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
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;

/**
 * A backend on PostgreSQL 14 or newer. It needs no extension and no superuser.
 *
 * <pre>{@code
 * try (Backend backend = PostgresBackend.create(dataSource);
 *         Quorate quorate = Quorate.open(backend)) {
 *     ...
 * }
 * }</pre>
 *
 * <p>Each session keeps one connection of the data source, and the backend keeps one more for notifications. If the
 * application has exhausted the pool and a session's connection breaks, the session takes over the second one. Leases
 * can end if that one is lost too, or if a pooler such as PgBouncer has no free server connection. To rule both out,
 * pass a data source that only Quorate uses and that reaches the server directly; a {@link PostgresFence} works with
 * any connection to the same database. {@link #describe()} and the methods for operators borrow a third connection for
 * a moment. The backend returns each connection with the settings that it had.
 *
 * <p>Session timeouts range from 500 milliseconds to 1 minute. Thread-safe.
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

    /** Creates a backend with the default options. It contacts nothing yet, and never closes the data source. */
    public static PostgresBackend create(DataSource dataSource) {
        return create(dataSource, PostgresOptions.builder().build());
    }

    /** Creates a backend. It contacts nothing yet, and never closes the data source. */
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
