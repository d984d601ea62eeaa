package io.quorate.spring;

import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.OwnershipLostException;
import io.quorate.lease.Lease;
import io.quorate.postgres.PostgresFence;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Protects the current Spring transaction with a lease, such as your hold on a lock. The transaction commits before the
 * next holder gets the lease, or not at all. See {@link PostgresFence}.
 *
 * <pre>{@code
 * quorate.lock("billing").run(lease -> transactionTemplate.executeWithoutResult(status -> {
 *     fence.protect(lease);
 *     createInvoice();
 * }));
 * }</pre>
 *
 * <p>The starter provides a bean of this type if the application has a data source and
 * {@code quorate-backend-postgres}. If a test uses an in-memory database, that database cannot check the lease, so only
 * the Quorate client checks it. Thread-safe.
 */
public final class TransactionFence {

    /** Makes the transaction of a connection depend on a lease. */
    interface Protection {
        void protect(Connection connection, Lease lease) throws SQLException;
    }

    private final Protection fence;
    private final DataSource dataSource;
    private volatile Runnable afterRefusedCommit = () -> {};
    private volatile Function<Lease, List<Lease>> standIns = List::of;

    /**
     * Creates a fence for the transactions on a data source. Declare your own fence as a bean if you want to use
     * {@link PostgresFence#withIdleTimeout}.
     */
    public TransactionFence(PostgresFence fence, DataSource dataSource) {
        this(dataSource, requireNonNull(fence, "fence")::protect);
    }

    TransactionFence(DataSource dataSource, Protection fence) {
        this.fence = fence;
        // Transaction managers bind their connections to the data source behind this proxy.
        this.dataSource = requireNonNull(
                dataSource instanceof TransactionAwareDataSourceProxy proxy ? proxy.getTargetDataSource() : dataSource,
                "dataSource");
    }

    /** Returns the starter's substitute for the in-memory database of a test. The database checks nothing. */
    @ForAuthors
    public static TransactionFence checkedByClient(DataSource dataSource) {
        return new TransactionFence(dataSource, (connection, lease) -> lease.ensureHeld());
    }

    /**
     * Sets the starter's action for a commit that this fence has refused. It runs on that thread, after the rollback.
     */
    @ForAuthors
    public void afterRefusedCommit(Runnable action) {
        afterRefusedCommit = requireNonNull(action, "action");
    }

    /** Sets the starter's function that finds the leases with which a transaction keeps the locks of a closed lease. */
    @ForAuthors
    public void replaceClosedLeases(Function<Lease, List<Lease>> function) {
        standIns = requireNonNull(function, "function");
    }

    /**
     * Protects the transaction of the calling thread. Acquire the lease before the transaction begins, and release it
     * after the transaction has ended. A lock that you take inside the transaction is fenced without this call.
     *
     * <p>If the lease ends between this call and the commit, Spring rolls the transaction back, and the attempt to
     * commit throws {@link OwnershipLostException}. If the lease ends while the commit is under way, the commit throws
     * one of Spring's exceptions instead. Use {@link PostgresFence#isRefusal} to recognize that exception. At an
     * isolation level above {@code READ COMMITTED}, the commit fails with a serialization failure instead, which
     * {@code isRefusal} does not recognize.
     *
     * @throws OwnershipLostException if the lease has ended
     * @throws IllegalStateException if the thread has no transaction on the data source, or a read-only one
     */
    public void protect(Lease lease) {
        requireNonNull(lease, "lease");
        if (!hasTransaction()) {
            throw new IllegalStateException("there is no transaction to protect; call this in a @Transactional method"
                    + " of another bean, or in a TransactionTemplate, on the data source of Quorate");
        }
        if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            throw new IllegalStateException("a read-only transaction needs no fence; remove the call or readOnly");
        }
        FinalCheck finalCheck = new FinalCheck(lease);
        TransactionSynchronizationManager.registerSynchronization(finalCheck);
        finalCheck.run();
    }

    /** Returns whether a transaction manager will commit the connection that this thread has of the data source. */
    private boolean hasTransaction() {
        if (!TransactionSynchronizationManager.isActualTransactionActive()
                || !(TransactionSynchronizationManager.getResource(dataSource) instanceof ConnectionHolder holder)) {
            return false;
        }
        if (!holder.isSynchronizedWithTransaction()) {
            // Only the manager of JPA or Hibernate binds a connection in this way.
            return true;
        }
        // A query during a transaction on another data source also binds a connection. Only a manager can tell.
        TransactionTemplate joining = new TransactionTemplate(new DataSourceTransactionManager(dataSource));
        joining.setPropagationBehavior(TransactionDefinition.PROPAGATION_MANDATORY);
        try {
            joining.executeWithoutResult(status -> {});
            return true;
        } catch (IllegalTransactionStateException none) {
            return false;
        }
    }

    /**
     * Protects the transaction again just before its commit, because Spring cannot translate a refusal inside the
     * commit. That also renews a protection that the rollback of a nested transaction has taken back.
     */
    private final class FinalCheck implements TransactionSynchronization {
        private final Lease lease;
        private @Nullable RuntimeException failure;
        private boolean isCommitting;

        FinalCheck(Lease lease) {
            this.lease = lease;
        }

        void run() {
            try {
                // If the lock was taken inside the transaction, it outlasts the lease that the user has closed.
                (lease.state() == Lease.State.RELEASED ? standIns.apply(lease) : List.of(lease))
                        .forEach(TransactionFence.this::check);
            } catch (RuntimeException e) {
                failure = e;
                throw e;
            }
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            isCommitting = true;
            if (failure != null) {
                // The caller has caught it. The driver would roll back and report a successful commit.
                throw failure;
            }
            run();
        }

        @Override
        public void afterCompletion(int status) {
            if (isCommitting && failure != null) {
                afterRefusedCommit.run();
            }
        }
    }

    private void check(Lease lease) {
        Connection connection = DataSourceUtils.getConnection(dataSource);
        try {
            fence.protect(connection, lease);
        } catch (SQLException e) {
            throw new UncategorizedSQLException("protecting the transaction with a lease", null, e);
        } finally {
            DataSourceUtils.releaseConnection(connection, dataSource);
        }
    }
}
