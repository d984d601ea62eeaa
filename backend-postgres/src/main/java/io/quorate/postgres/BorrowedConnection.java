package io.quorate.postgres;

import io.quorate.spi.kit.BackendText;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;
import org.slf4j.Logger;

/**
 * A connection of a data source, in auto-commit mode and with a network timeout. Closing it restores both settings.
 *
 * <p>One thread uses it. Any thread may call {@link #abort()}.
 */
final class BorrowedConnection implements AutoCloseable {

    private static final Logger log = BackendText.logger(BorrowedConnection.class);

    private final Connection connection;
    private final boolean wasAutoCommit;
    private final int formerTimeoutMillis;
    private final AtomicBoolean isReturned = new AtomicBoolean();
    private @Nullable Boolean isDirect;

    private BorrowedConnection(Connection connection) throws SQLException {
        if (!connection.isWrapperFor(PGConnection.class)) {
            throw new SQLException(connection.getMetaData().getDatabaseProductName(), SqlFailures.OTHER_PRODUCT);
        }
        this.connection = connection;
        this.wasAutoCommit = connection.getAutoCommit();
        this.formerTimeoutMillis = connection.getNetworkTimeout();
    }

    static BorrowedConnection from(DataSource dataSource, Duration timeout) throws SQLException {
        Connection connection = dataSource.getConnection();
        try {
            BorrowedConnection borrowed = new BorrowedConnection(connection);
            borrowed.setTimeout(timeout);
            // A procedure can commit only in this mode.
            connection.setAutoCommit(true);
            return borrowed;
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /** Sets how long a statement waits for the server. */
    void setTimeout(Duration timeout) throws SQLException {
        connection.setNetworkTimeout(Runnable::run, (int) timeout.toMillis());
    }

    /** Returns a statement that the server does not keep, because a pooler may send the next one to another process. */
    PreparedStatement prepare(String sql, @Nullable Object... arguments) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        statement.unwrap(PGStatement.class).setPrepareThreshold(0);
        for (int i = 0; i < arguments.length; i++) {
            statement.setObject(i + 1, arguments[i]);
        }
        return statement;
    }

    /** Returns a statement that the server keeps if it can. Its results are then binary, which large values need. */
    PreparedStatement prepareOften(String sql, @Nullable Object... arguments) throws SQLException {
        PreparedStatement statement = prepare(sql, arguments);
        if (isDirect()) {
            statement.unwrap(PGStatement.class).setPrepareThreshold(-1);
        }
        return statement;
    }

    /** Returns whether no pooler is in between. A pooler makes up the process id that the driver receives. */
    boolean isDirect() throws SQLException {
        if (isDirect == null) {
            isDirect = queryRow(row -> row.getInt(1), "select pg_backend_pid()") == driver().getBackendPID();
        }
        return isDirect;
    }

    /** Runs statements whose results do not matter. */
    void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.unwrap(PGStatement.class).setPrepareThreshold(0);
            statement.execute(sql);
        }
    }

    /** Runs a statement, and reads the one row of its result. */
    <T> T queryRow(RowReader<T> reader, String sql, @Nullable Object... arguments) throws SQLException {
        try (PreparedStatement statement = prepare(sql, arguments)) {
            return readRow(statement, reader);
        }
    }

    /** Runs a statement, and reads the one row of its result. A warning of the server counts as a failure. */
    static <T> T readRow(PreparedStatement statement, RowReader<T> reader) throws SQLException {
        try (ResultSet row = statement.executeQuery()) {
            // If the wait for a synchronous standby is cancelled, the server reports success and only warns.
            for (SQLWarning warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning()) {
                if (SqlFailures.mayBeUnreplicated(warning)) {
                    throw new SQLException(warning.getMessage(), SqlFailures.NOT_REPLICATED);
                }
            }
            if (!row.next()) {
                throw new SQLException("the server returned no row");
            }
            return reader.read(row);
        }
    }

    /** Turns the current row of a result into a value. */
    interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    PGConnection driver() throws SQLException {
        return connection.unwrap(PGConnection.class);
    }

    /** Closes the socket, so that a blocked statement fails and a pool drops the connection. It does not block. */
    void abort() {
        if (!isReturned.getAndSet(true)) {
            try (connection) {
                connection.abort(Runnable::run);
            } catch (SQLException | RuntimeException e) {
                log.debug("An aborted connection could not be returned: {}", SqlFailures.describe(e));
            }
        }
    }

    @Override
    public void close() {
        if (!isReturned.getAndSet(true)) {
            try (connection) {
                connection.setAutoCommit(wasAutoCommit);
                connection.setNetworkTimeout(Runnable::run, formerTimeoutMillis);
            } catch (SQLException | RuntimeException e) {
                log.debug("A connection was broken when it was returned: {}", SqlFailures.describe(e));
            }
        }
    }
}
