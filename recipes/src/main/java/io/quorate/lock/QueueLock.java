package io.quorate.lock;

import static io.quorate.internal.Printable.printable;

import io.quorate.Key;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.lease.LockLease;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Implements {@link DistributedLock} as a {@link WaitQueue} with the default rule: each acquisition appends an entry (a
 * ticket), and the oldest one holds the lock.
 */
final class QueueLock extends WaitQueue implements DistributedLock {

    QueueLock(RecipeContext context, String name, SuspensionPolicy policy) {
        super(
                WaitQueue.builder(name, RecipeKeys.ofAnyName(context, RecipeRoots.LOCKS, name))
                        .description("lock '" + name + "'")
                        .reentrant()
                        .suspensionPolicy(policy),
                context);
    }

    /** Returns several locks as one, whose tickets one commit takes. */
    static Acquirable<LockLease> all(RecipeContext context, Collection<String> names, SuspensionPolicy policy) {
        SortedMap<String, Key> queues = new TreeMap<>();
        names.forEach(name -> queues.put(name, RecipeKeys.ofAnyName(context, RecipeRoots.LOCKS, name)));
        if (queues.isEmpty() || new HashSet<>(queues.values()).size() != names.size()) {
            throw new IllegalArgumentException(
                    printable("a multi-lock needs at least one name and no duplicates, but got " + names));
        }
        List<Key> keys = List.copyOf(queues.values());
        return WaitQueue.builder(String.join(" ", queues.keySet()), keys.get(0))
                .description("locks " + queues.keySet())
                .reentrant()
                .suspensionPolicy(policy)
                .build(context)
                .togetherWith(keys.subList(1, keys.size()));
    }
}
