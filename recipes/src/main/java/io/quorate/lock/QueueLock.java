package io.quorate.lock;

import static io.quorate.internal.Printable.printable;

import io.quorate.Key;
import io.quorate.lease.Acquirable;
import io.quorate.lease.LockLease;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.RecipeContext;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;

/** A lock whose holder is the first ticket of a queue. */
public final class QueueLock extends WaitQueue implements DistributedLock {

    private final RecipeContext context;

    public QueueLock(RecipeContext context, String name, Key queue, LockOptions options) {
        super(
                WaitQueue.builder(name, queue)
                        .description("lock '" + name + "'")
                        .suspensionPolicy(options.suspensionPolicy()),
                context);
        this.context = context;
    }

    public static Acquirable<LockLease> all(
            RecipeContext context, Collection<String> names, Function<String, Key> queueOf, LockOptions options) {
        SortedMap<String, Key> queues = new TreeMap<>();
        names.forEach(name -> queues.put(name, queueOf.apply(name)));
        if (queues.isEmpty() || new HashSet<>(queues.values()).size() != names.size()) {
            throw new IllegalArgumentException(
                    printable("a multi-lock has different names, at least one, not " + names));
        }
        List<Key> keys = List.copyOf(queues.values());
        return WaitQueue.builder(String.join(" ", queues.keySet()), keys.get(0))
                .description("locks " + queues.keySet())
                .suspensionPolicy(options.suspensionPolicy())
                .build(context)
                .togetherWith(keys.subList(1, keys.size()));
    }

    @Override
    public Lock asJavaLock() {
        return new JavaLockView(this, context.ticker());
    }
}
