package io.quorate.inspector;

import static io.quorate.inspector.Actions.number;
import static io.quorate.inspector.Actions.required;

import io.quorate.Admin;
import io.quorate.Admin.Kind;
import io.quorate.CommitFailedException;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.lease.Contender;
import io.quorate.lease.GrantRule;
import io.quorate.lease.QueueView;
import io.quorate.lease.WaitQueue;
import io.quorate.lock.DistributedLock;
import io.quorate.lock.DistributedReadWriteLock;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import java.util.List;
import java.util.Map;

/** Performs one order on the holders or waiters of a queue. The order names them by their {@code token}. */
final class QueueActions {

    /** How many of the tickets before a waiter guard its eviction. The size of a commit is limited. */
    private static final int MAX_GUARDS = 16;

    private final Admin admin;
    private final Map<String, String> order;
    private final Kind kind;
    private final String name;

    QueueActions(Admin admin, Map<String, String> order) {
        this.admin = admin;
        this.order = order;
        this.kind = Kind.valueOf(required(order, "kind"));
        this.name = required(order, "name");
    }

    /** Asks the holders that the operator has seen to release, and no later one. */
    String ask(String reason) throws InterruptedException {
        if (kind == Kind.LEADERSHIP || kind == Kind.JOB) {
            throw new IllegalArgumentException("the holder of this kind cannot be asked");
        }
        WaitQueue queue = queue();
        int asked =
                queue.requestRevocation(reason, order.containsKey("token") ? number(order, "token") : Long.MAX_VALUE);
        if (asked > 0) {
            return "asked " + asked + (asked == 1 ? " holder of " : " holders of ") + name + " to let go";
        }
        List<Contender> holders = queue.view().holders();
        throw holders.isEmpty()
                ? new NoChangeException(name + " has no holder")
                : new StaleViewException(SeenState.ofHolders(holders));
    }

    /** Evicts a contender, unless the operator has seen it wait and it has become a holder. */
    String evict() throws InterruptedException {
        long token = number(order, "token");
        boolean mustWait = "false".equals(order.get("holds"));
        WaitQueue queue = queue();
        while (true) {
            QueueView view = queue.view();
            Contender contender = view.all().stream()
                    .filter(each -> each.token() == token)
                    .findFirst()
                    .orElseThrow(QueueActions::hasLeft);
            if (mustWait && view.holders().contains(contender)) {
                throw new StaleViewException(Map.of("seen", contender.owner() + " is a holder", "holds", "true"));
            }
            try {
                List<Guard> guards = mustWait ? stillWaits(view, contender) : List.of();
                if (!(guards.isEmpty() ? admin.evict(contender) : admin.evict(contender, Guard.allOf(guards)))) {
                    throw hasLeft();
                }
                return "evicted " + contender.owner() + " from " + name;
            } catch (CommitFailedException e) {
                // After a failed guard, fewer tickets are before the waiter, so the loop ends.
                if (e.reason() != CommitFailedException.Reason.GUARD_FAILED) {
                    throw e;
                }
            }
        }
    }

    /** Returns guards that fail if a ticket shortly before the waiter leaves, which may give the waiter its turn. */
    private static List<Guard> stillWaits(QueueView view, Contender waiter) {
        List<Contender> all = view.all();
        int position = all.indexOf(waiter);
        return all.subList(Math.max(0, position - MAX_GUARDS), position).stream()
                .map(before -> Guard.exists(before.ticket()))
                .toList();
    }

    private static NoChangeException hasLeft() {
        return new NoChangeException("this client has left in the meantime");
    }

    private WaitQueue queue() {
        return switch (kind) {
            case LOCK -> (WaitQueue) DistributedLock.builder(name).build(admin);
            case READ_WRITE_LOCK ->
                (WaitQueue) DistributedReadWriteLock.builder(name).build(admin);
            // The holders do not depend on the permits in this code.
            case SEMAPHORE -> (WaitQueue) DistributedSemaphore.builder(name, 1).build(admin);
            case LEADERSHIP -> election(RecipeRoots.LEADERS);
            case JOB -> election(RecipeRoots.JOB_QUEUES);
            default -> throw new IllegalArgumentException(kind + " has no queue");
        };
    }

    private WaitQueue election(Key root) {
        return WaitQueue.builder(name, RecipeKeys.ofAnyName(admin.context(), root, name))
                .rule(GrantRule.FIRST_ONLY)
                .build(admin);
    }
}
