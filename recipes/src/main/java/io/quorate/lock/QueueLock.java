package io.quorate.lock;

import static io.quorate.internal.Printable.printable;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Claim;
import io.quorate.lease.GrantRule;
import io.quorate.lease.LockLease;
import io.quorate.recipe.RecipeContext;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;

/** A lock whose holder is the first ticket of a queue. */
public final class QueueLock extends QueueAcquirable<LockLease> implements DistributedLock {

    /** The label of a ticket for an exclusive lock. */
    private static final String EXCLUSIVE = "x";

    /** Creates the lock of the given name, whose tickets are in the given queue. */
    public QueueLock(RecipeContext context, String name, Key queue, LockOptions options) {
        super(
                context,
                claim(context, name, "lock '" + name + "'", List.of(queue), options),
                label -> Claimed.EXCLUSIVE,
                QueueAcquirable::only);
    }

    /**
     * Returns several locks as one, whose tickets one commit takes.
     *
     * @param queueOf returns the queue of the lock of a name
     * @throws IllegalArgumentException if there is no name, or the same twice
     */
    public static Acquirable<LockLease> all(
            RecipeContext context, Collection<String> names, Function<String, Key> queueOf, LockOptions options) {
        SortedMap<String, Key> queues = new TreeMap<>();
        names.forEach(name -> queues.put(name, queueOf.apply(name)));
        if (queues.isEmpty() || new HashSet<>(queues.values()).size() != names.size()) {
            throw new IllegalArgumentException(
                    printable("a multi-lock has different names, at least one, not " + names));
        }
        String what = "locks " + queues.keySet();
        Claim claim = claim(context, String.join(" ", queues.keySet()), what, List.copyOf(queues.values()), options);
        return new QueueAcquirable<>(
                context, claim, label -> Claimed.EXCLUSIVE, ownerships -> new MultiLease(what, ownerships));
    }

    private static Claim claim(RecipeContext context, String name, String what, List<Key> queues, LockOptions options) {
        return new Claim(
                name,
                what,
                queues,
                EXCLUSIVE,
                Bytes.utf8(context.ownerName()),
                GrantRule.FIRST_ONLY,
                null,
                options.suspensionPolicy());
    }

    @Override
    public Lock asJavaLock() {
        return new JavaLockView(this, context.ticker());
    }
}
