package io.quorate.spring.internal.transactions;

import static java.util.Objects.requireNonNull;

import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.lease.CallerTransactions;
import io.quorate.lease.KeptLock;
import io.quorate.lease.Lease;
import io.quorate.recipe.RecipeContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The locks of one client that the application's own code has taken inside one transaction. They last until that
 * transaction has ended. Confined to the transaction's thread.
 */
final class KeptLocks implements CallerTransactions.Transaction, TransactionSynchronization {

    private final RecipeContext client;
    private final EarlierReads reads;
    private final @Nullable TransactionExecution outer;
    private final Consumer<KeptLocks> beforeCommit;
    private final Consumer<KeptLocks> afterCompletion;
    private final Map<Key, KeptLock> byTicket = new LinkedHashMap<>();

    /** False while the transaction is suspended, and after its end. */
    private volatile boolean isCurrent = true;

    /** @param outer the open transaction of another manager, which may write under these locks too */
    KeptLocks(
            RecipeContext client,
            EarlierReads reads,
            @Nullable TransactionExecution outer,
            Consumer<KeptLocks> beforeCommit,
            Consumer<KeptLocks> afterCompletion) {
        this.client = client;
        this.reads = reads;
        this.outer = outer;
        this.beforeCommit = beforeCommit;
        this.afterCompletion = afterCompletion;
    }

    /** Returns the leases with which the current transaction keeps the locks of a lease, or else the lease itself. */
    static List<Lease> standInsFor(Lease lease) {
        List<Key> tickets = lease.guard().flattened().map(Guard::key).toList();
        for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
            if (each instanceof KeptLocks kept && kept.byTicket.keySet().containsAll(tickets)) {
                return tickets.stream()
                        .map(ticket -> requireNonNull(kept.byTicket.get(ticket)).lease())
                        .toList();
            }
        }
        return List.of(lease);
    }

    @Override
    public void beforeLock(String description) {
        reads.requireNoSnapshot(
                description, "take the lock before the transaction begins, or in a method with NOT_SUPPORTED");
        reads.clearCaches();
    }

    @Override
    public boolean keeps(Key ticket) {
        return byTicket.containsKey(ticket);
    }

    @Override
    public void keep(KeptLock lock) {
        byTicket.put(lock.lease().guard().key(), lock);
    }

    boolean isCurrentFor(RecipeContext context) {
        return isCurrent && client.equals(context);
    }

    @Nullable
    TransactionExecution outer() {
        return outer;
    }

    Collection<KeptLock> all() {
        return byTicket.values();
    }

    /**
     * Returns the locks under which a transaction of this thread may have written. A {@code REQUIRES_NEW} transaction
     * does not depend on the finished items of the batch around it, and checking them would take quadratic time.
     */
    Collection<KeptLock> neededBy(@Nullable TransactionExecution transaction) {
        return isCurrent || (outer != null && outer.equals(transaction))
                ? all()
                : all().stream().filter(KeptLock::isInUse).toList();
    }

    /** Releases all locks, and waits once for the backend. */
    void release() {
        List<CompletableFuture<Void>> releases = new ArrayList<>();
        all().forEach(lock -> releases.add(lock.release()));
        client.awaitRelease(() -> CompletableFuture.allOf(releases.toArray(CompletableFuture<?>[]::new)));
    }

    @Override
    public void suspend() {
        isCurrent = false;
    }

    @Override
    public void resume() {
        isCurrent = true;
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        beforeCommit.accept(this);
    }

    /**
     * Adds these locks to the current transaction. The release comes before each {@code @TransactionalEventListener},
     * which may hand work to another thread that needs the lock. The check before the commit still comes late.
     */
    void register() {
        TransactionSynchronizationManager.registerSynchronization(this);
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public int getOrder() {
                return HIGHEST_PRECEDENCE;
            }

            @Override
            public void afterCompletion(int status) {
                isCurrent = false;
                afterCompletion.accept(KeptLocks.this);
            }
        });
    }
}
