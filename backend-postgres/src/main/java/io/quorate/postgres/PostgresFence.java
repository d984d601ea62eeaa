package io.quorate.postgres;

import static java.util.Objects.requireNonNull;

import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.OwnershipLostException;
import io.quorate.lease.Lease;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeHost;
import io.quorate.spi.Generation;
import io.quorate.spi.Session;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * Protects transactions with a lease: <b>a protected transaction commits before the next holder gets the lease, or not
 * at all.</b> The application's tables need no token column.
 *
 * <pre>{@code
 * PostgresFence fence = PostgresFence.of(quorate);
 * try (LockLease lease = quorate.lock("billing").acquire()) {
 *     fence.protect(connection, lease);
 *     // the application's own statements
 *     connection.commit();
 * }
 * }</pre>
 *
 * <p>It works with every {@link Lease}: that of a lock, a leader, a job's run, a shard or a task. The tables must be in
 * the database of the client's backend. Acquire the lease before the transaction begins, and release it after the
 * transaction has ended.
 *
 * <p>The server checks the lease inside the commit, and keeps it from ending until the commit is over. An open
 * transaction does not hold the lease, so a frozen holder loses it as usual. Immutable and thread-safe.
 */
public final class PostgresFence {

    private static final String PROTECT = "select quorate.protect(?, ?, ?)";
    private static final String PROTECT_WITH_TIMEOUT =
            PROTECT + ", set_config('idle_in_transaction_session_timeout', ?, true)";

    private final RecipeContext client;
    private final @Nullable Duration idleTimeout;

    private PostgresFence(RecipeContext client, @Nullable Duration idleTimeout) {
        this.client = client;
        this.idleTimeout = idleTimeout;
    }

    /**
     * Returns a fence for the leases of a client.
     *
     * @param client a {@link io.quorate.Quorate} on a {@link PostgresBackend}
     * @throws IllegalArgumentException if the client has another backend. If it has no session yet, {@link #protect}
     *     checks that
     */
    public static PostgresFence of(RecipeHost client) {
        RecipeContext context = requireNonNull(client, "client").context();
        Session session = context.openSession();
        if (session != null) {
            connectionOf(session);
        }
        return new PostgresFence(context, null);
    }

    private static SessionConnection connectionOf(Session session) {
        return session.unwrap(SessionConnection.class)
                .orElseThrow(() -> new IllegalArgumentException("a fenced transaction needs a client on the PostgreSQL"
                        + " backend; on another backend, store the lease's token in the rows"));
    }

    /**
     * Returns a fence that also lets the server end a protected transaction that is idle for too long. A frozen holder
     * cannot commit, but it keeps its row locks, and the next holder may need them.
     *
     * @param timeout the longest pause between two statements of the transaction; from 1 millisecond to 1 day
     */
    public PostgresFence withIdleTimeout(Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("the idle timeout must be between 1 ms and 1 day, but is " + timeout);
        }
        return new PostgresFence(client, timeout);
    }

    /**
     * Protects the connection's current transaction, with one round trip on the calling thread. Call it anywhere in the
     * transaction. A rollback to a savepoint from before the call takes the protection back.
     *
     * <p>If the lease ends later, the commit fails with an exception that {@link #isRefusal} recognizes. Above
     * {@code READ COMMITTED} it fails with the serialization failure 40001 instead.
     *
     * @throws OwnershipLostException if the lease has ended. The transaction then cannot commit; roll it back
     * @throws IllegalArgumentException if the connection is in auto-commit mode, or leads to a standby or to another
     *     database than that of the backend
     * @throws SQLException if the statement fails for another reason
     */
    public void protect(Connection connection, Lease lease) throws SQLException {
        requireNonNull(lease, "lease");
        Session session = client.openSession();
        SessionConnection backend = session == null ? null : connectionOf(session);
        if (!connection.isWrapperFor(PGConnection.class)) {
            throw new IllegalArgumentException(
                    "the connection does not lead to PostgreSQL; use the database of the backend");
        }
        if (connection.getAutoCommit()) {
            throw new IllegalArgumentException("the connection is in auto-commit mode, so there is no transaction to"
                    + " protect; call setAutoCommit(false) first");
        }
        if (session == null || backend == null || !lease.isHeld()) {
            spoil(connection);
            lease.ensureHeld();
            throw lost(lease);
        }
        try {
            registerCheck(connection, backend, session, lease.guard());
        } catch (SQLException e) {
            switch (SqlFailures.stateOf(e)) {
                case SqlFailures.LEASE_ENDED -> throw lost(lease);
                case SqlFailures.STANDBY ->
                    throw new IllegalArgumentException("the connection leads to a standby; use the primary");
                // The last two mean that the schema or its function is missing.
                case SqlFailures.OTHER_DATABASE, "3F000", "42883" ->
                    throw new IllegalArgumentException(
                            "the connection leads to another database than that of the backend, so the lease cannot"
                                    + " protect it; use the same database, or store the lease's token in the rows");
                default -> throw e;
            }
        }
    }

    private void registerCheck(Connection connection, SessionConnection backend, Session session, Guard guard)
            throws SQLException {
        List<Guard> guards = guard.flattened().toList();
        Key namespace = session.options().namespace();
        String sql = backend.database().sql(idleTimeout == null ? PROTECT : PROTECT_WITH_TIMEOUT);
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, backend.origin());
            statement.setObject(
                    2,
                    guards.stream()
                            .map(each ->
                                    namespace.resolve(each.key().toString()).toString())
                            .toArray(String[]::new));
            statement.setObject(
                    3,
                    guards.stream()
                            .mapToLong(Steps::expectedRevision)
                            .map(Generation.of(session)::toBackend)
                            .toArray());
            if (idleTimeout != null) {
                statement.setString(4, Long.toString(idleTimeout.toMillis()));
            }
            statement.execute();
        }
    }

    /** Makes the transaction fail, so that it does not commit even if the caller ignores the exception. */
    private static void spoil(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("do $$ begin raise 'the lease that protects this transaction has ended' using errcode = '"
                    + SqlFailures.LEASE_ENDED + "'; end $$");
        } catch (SQLException e) {
            if (!isRefusal(e)) {
                throw e;
            }
        }
    }

    private static OwnershipLostException lost(Lease lease) {
        return new OwnershipLostException(
                "the lease",
                lease.token(),
                "it has ended in the database, or the transaction's snapshot is older than the lease");
    }

    /**
     * Returns whether a failure, or one of its causes, is the server's refusal to commit because the lease has ended.
     * The transaction has then changed nothing. Its SQLSTATE is {@code QR001}.
     */
    public static boolean isRefusal(Throwable failure) {
        return SqlFailures.causes(failure)
                .anyMatch(cause ->
                        cause instanceof SQLException sql && SqlFailures.LEASE_ENDED.equals(sql.getSQLState()));
    }
}
