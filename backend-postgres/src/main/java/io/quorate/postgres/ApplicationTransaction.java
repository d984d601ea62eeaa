package io.quorate.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;
import org.postgresql.jdbc.AutoSave;

/**
 * Runs the statements of {@link PostgresFence}, which check a lease, in the application's transaction, and keeps that
 * from committing if they fail.
 *
 * <p>They use the driver's connection, because a pool's SQL filter may refuse them. Confined to the caller's thread.
 */
final class ApplicationTransaction {

    private static final String FAIL = "do $$ begin raise 'no lease protects this transaction' using errcode = '"
            + SqlFailures.LEASE_ENDED + "'; end $$";

    /** Statements on the driver's connection. */
    interface Work<T> {
        T run(Connection driver) throws SQLException;
    }

    private ApplicationTransaction() {}

    /** Returns the result of the work. If it throws, the transaction cannot commit, even if the caller ignores that. */
    static <T> T run(Connection connection, Work<T> work) throws SQLException {
        BaseConnection driver = connection.unwrap(BaseConnection.class);
        if (connection.getAutoCommit()) {
            return work.run(driver);
        }
        try {
            if (!(connection instanceof BaseConnection) && driver.getTransactionState() == TransactionState.IDLE) {
                // A pool must see the transaction begin, or it may lend the connection again without a rollback.
                execute(connection, "select 1");
            }
            T result = work.run(driver);
            if (driver.getAutosave() == AutoSave.ALWAYS) {
                // After a failed copy or fetch, the driver returns to its last savepoint. That must follow the work.
                execute(driver, "select 1");
            }
            return result;
        } catch (SQLException | RuntimeException e) {
            spoil(driver);
            throw e;
        }
    }

    /** Leaves the transaction in the failed state, or else closes the connection. */
    private static void spoil(BaseConnection driver) throws SQLException {
        AutoSave autosave = driver.getAutosave();
        try {
            if (autosave == AutoSave.ALWAYS) {
                // At the next statement, the driver would revive the transaction from any of its savepoints.
                driver.rollback();
            }
            driver.setAutosave(AutoSave.NEVER);
            if (driver.getTransactionState() != TransactionState.FAILED) {
                execute(driver, FAIL);
            }
        } catch (SQLException expected) {
            if (driver.getTransactionState() != TransactionState.FAILED) {
                driver.abort(Runnable::run);
            }
        } finally {
            driver.setAutosave(autosave);
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
