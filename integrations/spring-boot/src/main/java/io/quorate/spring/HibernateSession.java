package io.quorate.spring;

import jakarta.persistence.CacheRetrieveMode;
import java.lang.reflect.Method;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.hibernate.Transaction;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerHolder;

/** A session that is open when its thread takes a lock: that of open-in-view, or of the caller's transaction. */
final class HibernateSession {

    private final SessionImplementor session;

    HibernateSession(EntityManagerHolder holder) {
        session = holder.getEntityManager().unwrap(SessionImplementor.class);
    }

    static boolean isIn(EntityManagerHolder holder) {
        return holder.getEntityManager().getDelegate() instanceof Session;
    }

    /** Applies until the session closes. Its writes still update the cache. */
    void bypassSharedCache() {
        session.setProperty("jakarta.persistence.cache.retrieveMode", CacheRetrieveMode.BYPASS);
    }

    /** Returns an idle connection to the pool, where the lock holder may need it. Run the result under the lock. */
    Runnable beforeLock(@Nullable Method method, @Nullable Object[] arguments) {
        String formerSchema = isIdle() && connection().isPhysicallyConnected() ? disconnect() : null;
        return () -> {
            bypassSharedCache();
            if (formerSchema == null && session.getStatistics().getEntityCount() == 0) {
                return;
            }
            inTransaction(() -> {
                if (formerSchema != null && !formerSchema.equals(schema())) {
                    throw new StaleReadException(
                            method,
                            "the request's connection led to " + formerSchema
                                    + ", but the next one leads to " + schema()
                                    + "; let the DataSource choose the tenant"
                                    + " before the first query, or set spring.jpa.open-in-view=false");
                }
                new EntityRefresh(session, method).run(arguments);
            });
        };
    }

    private String disconnect() {
        String schema = schema();
        connection().manualDisconnect();
        return schema;
    }

    private String schema() {
        return session.doReturningWork(connection -> connection.getCatalog() + "." + connection.getSchema());
    }

    private LogicalConnectionImplementor connection() {
        return session.getJdbcCoordinator().getLogicalConnection();
    }

    /** Returns whether neither a transaction nor an open result uses the connection. */
    private boolean isIdle() {
        return !session.isTransactionInProgress()
                && !connection().getResourceRegistry().hasRegisteredResources();
    }

    /** Large objects and pools without auto-commit need a transaction. A new one writes no pending changes. */
    private void inTransaction(Runnable reads) {
        if (!isIdle()
                || session.getTransactionCoordinator()
                        .getTransactionCoordinatorBuilder()
                        .isJta()) {
            reads.run();
            return;
        }
        FlushMode flushMode = session.getHibernateFlushMode();
        Transaction transaction = session.beginTransaction();
        session.setHibernateFlushMode(FlushMode.MANUAL);
        try {
            reads.run();
            transaction.commit();
        } finally {
            session.setHibernateFlushMode(flushMode);
            if (transaction.isActive()) {
                transaction.rollback();
                // As after any rollback in Spring, no later transaction of the request may write the stale entities.
                session.clear();
            }
        }
    }
}
