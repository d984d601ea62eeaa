package io.quorate.spring.internal.transactions;

import io.quorate.lease.CallerTransactions;
import io.quorate.lease.KeptLock;
import io.quorate.lease.Lease;
import io.quorate.recipe.RecipeContext;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Gives each writing transaction its {@link KeptLocks} when the application's own code first takes a lock in it.
 * Thread-safe.
 */
final class LocksInTransactions {

    private final OpenTransactions open;
    private final EarlierReads reads;
    private final Consumer<List<Lease>> check;

    /** The newest comes first. */
    private final Map<Thread, Deque<KeptLocks>> ofThreads = new ConcurrentHashMap<>();

    /** @param check throws if a lease has ended. It serves the managers that are no beans, and so have no listener */
    LocksInTransactions(OpenTransactions open, EarlierReads reads, Consumer<List<Lease>> check) {
        this.open = open;
        this.reads = reads;
        this.check = check;
    }

    /** Returns the calling thread's transaction, if that or an open one of another manager can write. */
    Optional<CallerTransactions.Transaction> current(RecipeContext client) {
        if (!TransactionSynchronizationManager.isSynchronizationActive()
                || !TransactionSynchronizationManager.isActualTransactionActive()) {
            return Optional.empty();
        }
        TransactionExecution outer = open.outerWriter();
        if (outer == null
                && (TransactionSynchronizationManager.isCurrentTransactionReadOnly() || open.hasCommitted())) {
            return Optional.empty();
        }
        return Optional.of(ofThisThread()
                .filter(kept -> kept.isCurrentFor(client))
                .findFirst()
                .orElseGet(() -> add(client, outer)));
    }

    private KeptLocks add(RecipeContext client, @Nullable TransactionExecution outer) {
        Thread thread = Thread.currentThread();
        KeptLocks added = new KeptLocks(
                client,
                reads,
                outer,
                kept -> check.accept(kept.all().stream().map(KeptLock::lease).toList()),
                kept -> end(thread, kept));
        added.register();
        ofThreads.compute(thread, (same, present) -> {
            Deque<KeptLocks> all = present == null ? new ConcurrentLinkedDeque<>() : present;
            all.push(added);
            return all;
        });
        return added;
    }

    private void end(Thread thread, KeptLocks kept) {
        Runnable release = () -> {
            ofThreads.computeIfPresent(thread, (same, all) -> all.remove(kept) && all.isEmpty() ? null : all);
            kept.release();
        };
        TransactionExecution outer = kept.outer();
        if (outer == null || !open.defer(outer, release)) {
            release.run();
        }
    }

    /** Returns the locks that must still hold when a transaction of this thread commits. */
    List<KeptLock> neededBy(@Nullable TransactionExecution transaction) {
        return ofThisThread()
                .flatMap(kept -> kept.neededBy(transaction).stream())
                .toList();
    }

    private Stream<KeptLocks> ofThisThread() {
        return Stream.ofNullable(ofThreads.get(Thread.currentThread())).flatMap(Deque::stream);
    }
}
