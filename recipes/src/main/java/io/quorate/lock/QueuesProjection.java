package io.quorate.lock;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.lease.QueueView;
import io.quorate.lock.QueueContended.Claimed;
import io.quorate.recipe.OrderedTickets;
import io.quorate.recipe.Projection;
import io.quorate.recipe.RecipeKeys;
import io.quorate.spi.WatchBatch;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Computes the holders and waiters of all queues of one kind, by their names. */
public final class QueuesProjection implements Projection<SortedMap<String, QueueView>> {

    private final Key queues;
    private final Key settings;
    private final Function<String, Claimed> claims;
    private final Map<Key, OrderedTickets<Entry>> tickets = new HashMap<>();
    private final Map<String, Entry> known = new HashMap<>();
    private SortedMap<String, QueueView> latest = empty();

    private QueuesProjection(Key queues, Key settings, Function<String, Claimed> claims) {
        this.queues = queues;
        this.settings = settings;
        this.claims = claims;
    }

    /** Returns a projection of the queues below a key whose first ticket excludes all others: locks and leaderships. */
    public static QueuesProjection exclusive(Key queues) {
        return new QueuesProjection(queues, queues, label -> Claimed.EXCLUSIVE);
    }

    /** Returns a projection of the read-write locks below a key. */
    public static QueuesProjection readWrite(Key queues) {
        return new QueuesProjection(queues, queues, ReadWriteRules::claimed);
    }

    /** Returns a projection of semaphores. The keys are those above their queues and above their permits. */
    public static QueuesProjection semaphores(Key queues, Key permits) {
        return new QueuesProjection(queues, permits, label -> SemaphoreRule.claimed("semaphore", label));
    }

    @Override
    public SortedMap<String, QueueView> empty() {
        return Collections.emptySortedMap();
    }

    @Override
    public SortedMap<String, QueueView> apply(WatchBatch batch) {
        Set<Key> changed = new HashSet<>();
        if (batch.initial()) {
            changed.addAll(tickets.keySet());
            tickets.clear();
            known.clear();
        }
        for (WatchBatch.Change change : batch.changes()) {
            changedBy(change).ifPresent(changed::add);
        }
        if (!changed.isEmpty()) {
            SortedMap<String, QueueView> next = new TreeMap<>(latest);
            changed.forEach(queue -> nameOf(queues, queue).ifPresent(name -> update(next, queue, name)));
            latest = Collections.unmodifiableSortedMap(next);
        }
        return latest;
    }

    /** Applies a change, and returns the queue whose holders may be others now. */
    private Optional<Key> changedBy(WatchBatch.Change change) {
        Optional<String> semaphore = settings.equals(queues) ? Optional.empty() : nameOf(settings, change.key());
        if (semaphore.isPresent()) {
            known.remove(semaphore.get());
            if (change instanceof WatchBatch.Change.Put put) {
                known.put(semaphore.get(), put.entry());
            }
            return semaphore.map(name -> RecipeKeys.of(queues, name));
        }
        return change.key()
                .parent()
                .filter(queue -> tickets.computeIfAbsent(
                                queue, above -> new OrderedTickets<>(above, Function.identity()))
                        .apply(change));
    }

    private void update(SortedMap<String, QueueView> next, Key queue, String name) {
        OrderedTickets<Entry> left = tickets.get(queue);
        if (left == null || left.size() == 0) {
            tickets.remove(queue);
            next.remove(name);
        } else {
            next.put(name, QueueContended.view(left.list(), Optional.ofNullable(known.get(name)), claims));
        }
    }

    private static Optional<String> nameOf(Key root, Key key) {
        return !key.equals(root) && key.startsWith(root) ? RecipeKeys.nameOf(root, key) : Optional.empty();
    }
}
