package io.quorate.spring.internal.transactions;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.transaction.TransactionExecution;

/**
 * Tracks the open transactions of each thread across all managers. Spring's synchronizations know only the innermost
 * one, but a method can also write in an outer transaction of another manager.
 */
final class OpenTransactions {

    private record Open(
            Object manager, TransactionExecution transaction, Runnable repeatInterrupt, List<Runnable> afterwards) {}

    /** The innermost transaction comes first. Only its own thread uses a stack. */
    private final Map<Thread, Deque<Open>> stacks = new ConcurrentHashMap<>();

    /** Adds a transaction. The action repeats an interrupt that the refusal of its commit may have used up. */
    void begun(Object manager, TransactionExecution transaction, Runnable repeatInterrupt) {
        stacks.computeIfAbsent(Thread.currentThread(), thread -> new ArrayDeque<>())
                .push(new Open(manager, transaction, repeatInterrupt, new ArrayList<>()));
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
        Set<Object> managers = new HashSet<>();
        List<Open> current = new ArrayList<>();
        for (Open open : stacks.getOrDefault(Thread.currentThread(), new ArrayDeque<>())) {
            // The further transactions of a manager are suspended.
            if (managers.add(open.manager())) {
                current.add(open);
            }
        }
        return current.size() > 1
                && current.get(current.size() - 1).afterwards().add(action);
    }
}
