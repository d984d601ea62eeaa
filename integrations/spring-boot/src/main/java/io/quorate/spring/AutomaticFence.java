package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.internal.EscapingLogger;
import io.quorate.lease.Lease;
import io.quorate.postgres.PostgresFence;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Fences the transactions of one manager, if they run in the database of the PostgreSQL backend. */
final class AutomaticFence {

    private static final Logger log = EscapingLogger.of(AutomaticFence.class);

    private final BeanFactory beans;
    private final Object manager;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** Once the manager is known to use the backend's database, a transaction that cannot be fenced fails. */
    private volatile boolean sameDatabase;

    AutomaticFence(BeanFactory beans, Object manager) {
        this.beans = beans;
        this.manager = manager;
    }

    /** Protects the transaction that the manager is about to commit on this thread. */
    void protect(List<Lease> leases) {
        PostgresFence fence;
        try {
            fence = PostgresFence.of(beans.getBean(Quorate.class));
        } catch (IllegalArgumentException otherBackend) {
            return;
        }
        DataSource dataSource = dataSource();
        if (dataSource == null
                || !(TransactionSynchronizationManager.getResource(dataSource) instanceof ConnectionHolder holder)) {
            warn("it exposes no JDBC connection");
            return;
        }
        try {
            for (Lease lease : leases) {
                if (sameDatabase || isOfBackend(dataSource)) {
                    fence.protect(holder.getConnection(), lease);
                } else {
                    tryToProtect(fence, holder.getConnection(), lease);
                }
            }
        } catch (SQLException e) {
            throw new UncategorizedSQLException("protecting the transaction with a lease", null, e);
        }
    }

    /** The managers for JDBC, JPA and Hibernate have this property, but no common interface for it. */
    private @Nullable DataSource dataSource() {
        BeanWrapper properties = PropertyAccessorFactory.forBeanPropertyAccess(manager);
        return properties.isReadableProperty("dataSource")
                        && properties.getPropertyValue("dataSource") instanceof DataSource found
                ? found
                : null;
    }

    private boolean isOfBackend(DataSource dataSource) {
        return beans.containsBean(PostgresConfiguration.BACKEND)
                && dataSource.equals(beans.getBeanProvider(DataSource.class).getIfUnique());
    }

    /** Only the server knows whether a second pool leads to the same database. The savepoint survives its refusal. */
    private void tryToProtect(PostgresFence fence, Connection connection, Lease lease) throws SQLException {
        if (!"PostgreSQL".equals(connection.getMetaData().getDatabaseProductName())) {
            warn("its database is not PostgreSQL");
            return;
        }
        Savepoint before = connection.setSavepoint();
        try {
            fence.protect(connection, lease);
            sameDatabase = true;
        } catch (IllegalArgumentException otherDatabase) {
            connection.rollback(before);
            warn(otherDatabase.getMessage());
        }
    }

    private void warn(@Nullable String reason) {
        if (!hasWarned.getAndSet(true)) {
            log.warn(
                    "The transactions of a {} are not fenced: {}",
                    manager.getClass().getSimpleName(),
                    reason);
        }
    }
}
