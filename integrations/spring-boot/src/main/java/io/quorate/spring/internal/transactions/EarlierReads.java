package io.quorate.spring.internal.transactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.mybatis.spring.SqlSessionHolder;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Handles two sources of old data before code runs under a lock: it clears the local cache of a MyBatis session, and
 * refuses a transaction whose snapshot is older than the lock. Spring binds both to the thread.
 */
final class EarlierReads {

    private final boolean hasJdbc = Transactions.isPresent("org.springframework.jdbc.datasource.ConnectionHolder");
    private final boolean hasMyBatis = Transactions.isPresent("org.mybatis.spring.SqlSessionHolder");

    /** Called before the thread waits for a lock. */
    void clearCaches() {
        if (hasMyBatis) {
            for (SqlSessionHolder holder : bound(SqlSessionHolder.class)) {
                holder.getSqlSession().clearCache();
            }
        }
    }

    /**
     * Throws if a transaction of this thread may read from a snapshot that it has already taken.
     *
     * @param call the method or the lock, for the message
     * @param remedy tells the user how to take the lock first
     */
    void requireNoSnapshot(String call, String remedy) {
        if (hasJdbc && Snapshots.anyTaken()) {
            StaleReadException refusal = new StaleReadException(
                    call,
                    "the caller's transaction runs above READ COMMITTED, so its snapshot is older than the lock; "
                            + remedy + ", or use Isolation.READ_COMMITTED there");
            refusal.failTransaction();
            throw refusal;
        }
    }

    private static <T> List<T> bound(Class<T> type) {
        return TransactionSynchronizationManager.getResourceMap().values().stream()
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    /** A class of its own, because {@code spring-jdbc} is optional. */
    private static final class Snapshots {
        private static final String ACTIVE_TRANSACTION = "25001";

        static boolean anyTaken() {
            try {
                for (ConnectionHolder holder : bound(ConnectionHolder.class)) {
                    if (holder.getConnectionHandle() != null && isTaken(holder.getConnection())) {
                        return true;
                    }
                }
                return false;
            } catch (SQLException e) {
                throw new UncategorizedSQLException("reading the isolation level before a lock", null, e);
            }
        }

        private static boolean isTaken(Connection connection) throws SQLException {
            if (connection.getAutoCommit()
                    || connection.getTransactionIsolation() <= Connection.TRANSACTION_READ_COMMITTED) {
                return false;
            }
            if (!"PostgreSQL".equals(connection.getMetaData().getDatabaseProductName())) {
                return true;
            }
            // PostgreSQL accepts this default only until the first query takes the snapshot.
            try (Statement statement = connection.createStatement()) {
                statement.execute("set transaction not deferrable");
                return false;
            } catch (SQLException e) {
                if (!ACTIVE_TRANSACTION.equals(e.getSQLState())) {
                    throw e;
                }
                return true;
            }
        }
    }
}
