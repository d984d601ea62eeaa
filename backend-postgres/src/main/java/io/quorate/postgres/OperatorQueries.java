package io.quorate.postgres;

import io.quorate.BackendUnavailableException.Reason;
import io.quorate.OutcomeUnknownException;
import io.quorate.SessionClosedException;
import io.quorate.SessionId;
import io.quorate.spi.BackendView;
import io.quorate.spi.BackendView.Role;
import io.quorate.spi.OpenSession;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Answers health checks and operators. The queries borrow a connection, one after the other, on a thread that ends when
 * it is idle. Thread-safe.
 */
final class OperatorQueries {

    private static final String KIND = "postgresql";
    private static final String STATUS =
            "select *, case when pg_catalog.cardinality(obstacles) operator(pg_catalog.>) 0"
                    + " then quorate.blockers() end as blockers from quorate.status()";
    private static final String BLOCKERS = "select coalesce(quorate.blockers(), 'a table was locked')";
    private static final int MAX_WAITING = 100;

    /** How long a running client waits for a pool. Health checks give up soon after. */
    private static final Duration POOL_LIMIT = Duration.ofMillis(1500);

    /** The age in transactions from which a snapshot keeps megabytes of dead rows. A lock cycle takes four. */
    private static final int OLD_SNAPSHOT = 20_000;

    private interface Query<T> {
        T run(BorrowedConnection connection) throws SQLException;
    }

    private final Database database;
    private final Connections connections;
    private final BooleanSupplier hasSessions;
    private final ThreadPoolExecutor executor = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING),
            task -> Connections.newThread("queries", task));

    OperatorQueries(Database database, Connections connections, BooleanSupplier hasSessions) {
        this.database = database;
        this.connections = connections;
        this.hasSessions = hasSessions;
    }

    CompletableFuture<BackendView> describe() {
        return submit(this::status).exceptionally(failure -> {
            BackendView.Member unknown = new BackendView.Member(
                    KIND,
                    Role.UNREACHABLE,
                    OptionalLong.empty(),
                    Optional.empty(),
                    OptionalInt.empty(),
                    OptionalInt.empty(),
                    OptionalLong.empty(),
                    Optional.ofNullable(failure.getMessage()));
            return new BackendView(KIND, false, List.of(unknown));
        });
    }

    private BackendView status(BorrowedConnection connection) throws SQLException {
        long beganNanos = database.ticker().nanos();
        boolean hasSchema = new Schema(database, connection).checkExists();
        Duration latency = Duration.ofNanos(database.ticker().nanos() - beganNanos);
        if (!hasSchema) {
            boolean isStandby = connection.queryRow(row -> row.getBoolean(1), "select pg_catalog.pg_is_in_recovery()");
            BackendView.Member server = BackendView.Member.of(KIND, isStandby ? Role.FOLLOWER : Role.STANDALONE);
            return new BackendView(KIND, !isStandby, List.of(server));
        }
        try {
            // A query gets a connection that the backend had kept only if the data source gave none in time.
            return connection.queryRow(
                    row -> view(row, latency, connection.wasKept() && connections.mayBePool()), database.sql(STATUS));
        } catch (SQLException e) {
            if (!SqlFailures.stateOf(e).equals(SqlFailures.LOCK_TIMEOUT)) {
                throw e;
            }
            String blockers = connection.queryRow(row -> row.getString(1), database.sql(BLOCKERS));
            throw new SQLException("no session can be renewed: " + blockers, SqlFailures.LOCK_TIMEOUT);
        }
    }

    private static BackendView view(ResultSet row, Duration latency, boolean usesSpare) throws SQLException {
        boolean isStandby = row.getBoolean("standby");
        boolean isQuarantined = row.getBoolean("quarantined");
        List<String> alerts = new ArrayList<>();
        if (usesSpare) {
            alerts.add("the pool is exhausted or cannot connect; enlarge it, or give Quorate its own data source");
        }
        if (isStandby) {
            alerts.add("the server is a standby; connect to the primary");
        } else if (isQuarantined) {
            alerts.add("after a failover, a crash or a restore, writes wait for " + row.getInt("longest_timeout_ms")
                    + " ms, until all leases of the former server have run out");
        }
        alerts.addAll(List.of((String[]) row.getArray("obstacles").getArray()));
        Optional.ofNullable(row.getString("blockers")).ifPresent(alerts::add);
        if (row.getInt("oldest_snapshot_age") > OLD_SNAPSHOT) {
            alerts.add(row.getString("oldest_snapshot_holder") + " holds a snapshot that is "
                    + row.getInt("oldest_snapshot_age")
                    + " transactions old; the tables grow until it ends");
        }
        Role primary = row.getInt("standbys") > 0 ? Role.LEADER : Role.STANDALONE;
        BackendView.Member server = new BackendView.Member(
                KIND,
                isStandby ? Role.FOLLOWER : primary,
                OptionalLong.of(row.getInt("epoch")),
                Optional.of(latency),
                OptionalInt.of(row.getInt("connections")),
                OptionalInt.of(row.getInt("sessions")),
                OptionalLong.empty(),
                alerts.isEmpty() ? Optional.empty() : Optional.of(String.join(". ", alerts)));
        return new BackendView(KIND, !isStandby && !isQuarantined, List.of(server));
    }

    CompletableFuture<List<OpenSession>> sessions() {
        return submit(this::listSessions).exceptionally(failure -> List.of());
    }

    private List<OpenSession> listSessions(BorrowedConnection connection) throws SQLException {
        List<OpenSession> sessions = new ArrayList<>();
        try (PreparedStatement query = connection.prepare(database.sql("select * from quorate.list_sessions()"));
                ResultSet row = connection.query(query)) {
            while (row.next()) {
                sessions.add(new OpenSession(
                        new SessionId(row.getLong("id")),
                        Optional.of(row.getString("owner")),
                        Optional.of(Duration.ofMillis(row.getInt("timeout_ms"))),
                        List.of()));
            }
        }
        return List.copyOf(sessions);
    }

    CompletableFuture<Set<SessionId>> overdueSessions() {
        return submit(connection -> connection.queryRow(
                row -> Stream.of((Long[]) row.getArray(1).getArray())
                        .map(SessionId::new)
                        .collect(Collectors.toUnmodifiableSet()),
                database.sql("select quorate.overdue_sessions()")));
    }

    CompletableFuture<Void> endSession(SessionId session) {
        return submit(connection -> SessionConnection.end(database, connection, session))
                .thenAccept(isRemoved -> {
                    if (!isRemoved) {
                        throw new OutcomeUnknownException(
                                "session " + session + " has ended, but its entries stay until a fenced transaction or"
                                        + " the wait after a failover is over; they are then removed"
                                        + " without further action",
                                null);
                    }
                });
    }

    private <T> CompletableFuture<T> submit(Query<T> query) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            executor.execute(() -> {
                try {
                    result.complete(run(query));
                } catch (SQLException e) {
                    result.completeExceptionally(database.explain(e));
                } catch (RuntimeException e) {
                    result.completeExceptionally(SqlFailures.unavailable(Reason.UNREACHABLE, SqlFailures.describe(e)));
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(
                    executor.isShutdown()
                            ? new SessionClosedException("the backend is closed")
                            : SqlFailures.unavailable(Reason.OVERLOADED, MAX_WAITING + " queries wait for PostgreSQL"));
        }
        return result;
    }

    private <T> T run(Query<T> query) throws SQLException {
        if (executor.isShutdown()) {
            throw new SQLException("the backend is closed");
        }
        BorrowedConnection connection = connections.take(Connections.Use.QUERY, borrowLimit(), () -> true);
        try {
            connection.setTimeout(database.options().connectionTimeout());
            return query.run(connection);
        } finally {
            connections.release(connection);
        }
    }

    /**
     * Returns how long a query waits for a connection: briefly if the backend has sessions and a pool may be exhausted,
     * and longest if it has neither sessions nor a pool.
     */
    private Duration borrowLimit() {
        Duration usual = database.options().connectionTimeout();
        boolean mayBeFull = connections.mayBePool() || connections.hasSeenPooler();
        if (hasSessions.getAsBoolean()) {
            return mayBeFull ? POOL_LIMIT : usual;
        }
        return mayBeFull ? usual : connections.firstLimit();
    }

    /** Fails the waiting queries. It does not wait for one that runs. */
    void close() {
        // Each task fails at once, because run() sees the shutdown.
        executor.shutdownNow().forEach(Runnable::run);
    }
}
