package io.quorate.spring.internal.transactions;

import io.quorate.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Tracks the open transactions of each thread across all managers. Spring's synchronizations know only the innermost
 * one, but a method can also write in an outer transaction of another manager.
 */
final class OpenTransactions {

    private record Open(
            Object manager,
            TransactionExecution transaction,
            Runnable repeatInterrupt,
            AtomicBoolean hasCommitted,
            List<Runnable> afterwards) {}

    /** The innermost transaction comes first. Only its own thread uses a stack. */
    private final Map<Thread, Deque<Open>> stacks = new ConcurrentHashMap<>();

    /** The action for the commit of the next transaction that each thread begins. */
    private final Map<Thread, Runnable> expected = new ConcurrentHashMap<>();

    /** Adds a transaction. The action repeats an interrupt that the refusal of its commit may have used up. */
    void begun(Object manager, TransactionExecution transaction, Runnable repeatInterrupt) {
        Open open = new Open(manager, transaction, repeatInterrupt, new AtomicBoolean(), new ArrayList<>());
        stacks.computeIfAbsent(Thread.currentThread(), thread -> new ArrayDeque<>())
                .push(open);
        Runnable onCommit = expected.remove(Thread.currentThread());
        if (!transaction.isReadOnly() && TransactionSynchronizationManager.isSynchronizationActive()) {
            // A listener of the manager would learn of the commit only after the application's callbacks.
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public int getOrder() {
                    return HIGHEST_PRECEDENCE;
                }

                @Override
                public void afterCommit() {
                    open.hasCommitted().set(true);
                    if (onCommit != null) {
                        onCommit.run();
                    }
                }
            });
        }
    }

    /** Runs an action if the next transaction that this thread begins can write, and commits. Closing forgets it. */
    Subscription onNextCommit(Runnable action) {
        Thread thread = Thread.currentThread();
        expected.put(thread, action);
        return () -> expected.remove(thread, action);
    }

    /** Returns whether the innermost transaction has committed. Spring reports it as active during its callbacks. */
    boolean hasCommitted() {
        return current().stream().limit(1).anyMatch(open -> open.hasCommitted().get());
    }

    /** Returns the action that {@link #begun} received for the innermost transaction of this thread. */
    Optional<Runnable> repeatInterrupt() {
        return Optional.ofNullable(stacks.get(Thread.currentThread()))
                .map(Deque::peek)
                .map(Open::repeatInterrupt);
    }

    void ended(TransactionExecution transaction) {
        Deque<Open> stack = stacks.get(Thread.currentThread());
        if (stack != null) {
            List<Open> ended = stack.stream()
                    .filter(open -> open.transaction().equals(transaction))
                    .toList();
            stack.removeAll(ended);
            if (stack.isEmpty()) {
                stacks.remove(Thread.currentThread());
            }
            ended.forEach(open -> open.afterwards().forEach(Runnable::run));
        }
    }

    /**
     * Runs an action once the current transactions of all managers have ended. Returns false unless there are several.
     */
    boolean deferIfSeveral(Runnable action) {
        List<Open> current = current();
        return current.size() > 1
                && current.get(current.size() - 1).afterwards().add(action);
    }

    /** Returns the outermost transaction that can write among those of other managers than the innermost one's. */
    @Nullable
    TransactionExecution outerWriter() {
        return current().stream()
                .skip(1)
                .filter(open ->
                        !open.transaction().isReadOnly() && !open.hasCommitted().get())
                .map(Open::transaction)
                .reduce((inner, outer) -> outer)
                .orElse(null);
    }

    /** Runs an action after a transaction of this thread. Returns false if that is not open. */
    boolean defer(TransactionExecution transaction, Runnable action) {
        for (Open open : stacks.getOrDefault(Thread.currentThread(), new ArrayDeque<>())) {
            if (open.transaction().equals(transaction)) {
                return open.afterwards().add(action);
            }
        }
        return false;
    }

    /** Returns the current transaction of each manager, the innermost first. */
    private List<Open> current() {
        Set<Object> managers = new HashSet<>();
        List<Open> current = new ArrayList<>();
        for (Open open : stacks.getOrDefault(Thread.currentThread(), new ArrayDeque<>())) {
            // The further transactions of a manager are suspended.
            if (managers.add(open.manager())) {
                current.add(open);
            }
        }
        return current;
    }
}
