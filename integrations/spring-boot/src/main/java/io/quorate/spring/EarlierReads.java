package io.quorate.spring;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.SqlSessionHolder;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps data that a thread has read before a lock from being served under the lock. Such data is in the resources that
 * Spring binds to the thread: persistence contexts, MyBatis sessions, and the snapshots of transactions.
 */
final class EarlierReads {

    private final boolean hasJdbc = LeasedCalls.isPresent("org.springframework.jdbc.datasource.ConnectionHolder");
    private final boolean hasJpa = LeasedCalls.isPresent("org.springframework.orm.jpa.EntityManagerHolder");
    private final boolean hasHibernate = hasJpa && LeasedCalls.isPresent("org.hibernate.Session");
    private final boolean hasMyBatis = LeasedCalls.isPresent("org.mybatis.spring.SqlSessionHolder");
    private final @Nullable DetachedArguments detached = hasHibernate ? new DetachedArguments() : null;

    /**
     * Returns idle connections to their pools. The result refreshes the earlier reads; run it under the lock. The
     * method is null for a lock that is taken by hand.
     */
    Runnable beforeLock(@Nullable Method method, @Nullable Object[] arguments) {
        List<Runnable> steps = new ArrayList<>();
        if (hasJpa) {
            for (EntityManagerHolder holder : bound(EntityManagerHolder.class)) {
                if (!hasHibernate || !HibernateSession.isIn(holder)) {
                    throw new StaleReadException(
                            method,
                            "the caller has an open EntityManager, and Quorate can refresh"
                                    + " only those of Hibernate; set spring.jpa.open-in-view=false, and call the method"
                                    + " outside a transaction");
                }
                steps.add(new HibernateSession(holder).beforeLock(method, arguments));
            }
        }
        if (detached != null && method != null) {
            detached.check(method, arguments, bound(EntityManagerHolder.class));
        }
        if (hasMyBatis) {
            for (SqlSessionHolder holder : bound(SqlSessionHolder.class)) {
                holder.getSqlSession().clearCache();
            }
        }
        return () -> steps.forEach(Runnable::run);
    }

    /** Lets the open sessions of this thread ignore the second-level cache, which misses other instances' writes. */
    void bypassSharedCaches() {
        if (hasHibernate) {
            for (EntityManagerHolder holder : bound(EntityManagerHolder.class)) {
                if (HibernateSession.isIn(holder)) {
                    new HibernateSession(holder).bypassSharedCache();
                }
            }
        }
    }

    /** Throws if a transaction of this thread may read from a snapshot that it has already taken. */
    void requireNoSnapshot(Method method) {
        if (hasJdbc && Snapshots.anyTaken()) {
            throw new StaleReadException(
                    method,
                    "the caller's transaction runs above READ COMMITTED, so its snapshot"
                            + " is older than the lock; put @Locked on the method that begins the transaction, or use"
                            + " Isolation.READ_COMMITTED there");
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
                TransactionSynchronizationManager.registerSynchronization(new Aborted());
                return true;
            }
        }
    }

    /** Fails the commit if the caller catches the refusal. The driver would roll back and report success. */
    private static final class Aborted implements TransactionSynchronization {
        @Override
        public void beforeCommit(boolean readOnly) {
            // After a TransactionException, Spring would not roll back, and JPA would keep the connection.
            throw new ConcurrencyFailureException("a @Locked method has refused the snapshot of this transaction");
        }
    }
}
