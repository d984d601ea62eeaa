package io.quorate.lease;

import io.quorate.Entry;
import io.quorate.Key;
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

/**
 * Computes the holders and waiters of all queues of one kind, such as all locks, from the batches of a watch. The
 * result is keyed by name, and is the state of {@link WaitQueue#watchAll}. Used by one thread at a time.
 *
 * <p>A queue is a key whose children are tickets, one for each holder or waiter. The rule that tells these apart may
 * need the queue's <i>setting</i>, such as the override of a semaphore's permits. That entry has the queue's name below
 * another root.
 */
final class QueuesProjection implements Projection<SortedMap<String, QueueView>> {

    private final Key queues;
    private final Key settings;
    private final GrantRule rule;
    private final Map<Key, OrderedTickets<Entry>> tickets = new HashMap<>();

    /** The setting of each queue, by name. */
    private final Map<String, Entry> known = new HashMap<>();

    /** The queues that differ from {@link #latest}. */
    private Set<Key> changed = new HashSet<>();

    private SortedMap<String, QueueView> latest = empty();

    /**
     * Creates a projection without queues.
     *
     * @param queues the key above all queues
     * @param settings the key above their settings; the same key if they have none
     */
    QueuesProjection(Key queues, Key settings, GrantRule rule) {
        this.queues = queues;
        this.settings = settings;
        this.rule = rule;
    }

    @Override
    public SortedMap<String, QueueView> empty() {
        return Collections.emptySortedMap();
    }

    @Override
    public SortedMap<String, QueueView> apply(WatchBatch batch) {
        collect(batch);
        return state();
    }

    /** Applies a batch without building the state. */
    void collect(WatchBatch batch) {
        if (batch.initial()) {
            changed.addAll(tickets.keySet());
            tickets.clear();
            known.clear();
        }
        for (WatchBatch.Change change : batch.changes()) {
            changedBy(change).ifPresent(changed::add);
        }
    }

    /** Returns whether a batch has changed a queue since the last call of {@link #state()}. */
    boolean hasChanged() {
        return !changed.isEmpty();
    }

    /** Returns the number of queues and tickets that the next call of {@link #state()} visits. */
    int sizeOfNextState() {
        int size = latest.size();
        for (Key queue : changed) {
            OrderedTickets<Entry> below = tickets.get(queue);
            size += below == null ? 0 : below.size();
        }
        return size;
    }

    /** Returns the last result of {@link #state()}. */
    SortedMap<String, QueueView> previousState() {
        return latest;
    }

    /** Returns the state after the collected batches. */
    SortedMap<String, QueueView> state() {
        if (hasChanged()) {
            SortedMap<String, QueueView> next = new TreeMap<>(latest);
            changed.forEach(queue -> nameOf(queues, queue).ifPresent(name -> update(next, queue, name)));
            latest = Collections.unmodifiableSortedMap(next);
            changed = new HashSet<>();
        }
        return latest;
    }

    /** Applies a change, and returns the queue whose holders may have changed. */
    private Optional<Key> changedBy(WatchBatch.Change change) {
        Optional<String> setting = settings.equals(queues) ? Optional.empty() : nameOf(settings, change.key());
        if (setting.isPresent()) {
            known.remove(setting.get());
            if (change instanceof WatchBatch.Change.Put put) {
                known.put(setting.get(), put.entry());
            }
            return Optional.of(RecipeKeys.moved(change.key(), settings, queues));
        }
        return change.key().parent().filter(queue -> applyTo(queue, change));
    }

    /** Returns whether a change concerns a ticket. Keeps no key without tickets, because names come and go. */
    private boolean applyTo(Key queue, WatchBatch.Change change) {
        OrderedTickets<Entry> below =
                tickets.computeIfAbsent(queue, above -> new OrderedTickets<>(above, Function.identity()));
        boolean isTicket = below.apply(change);
        if (below.size() == 0) {
            tickets.remove(queue);
        }
        return isTicket;
    }

    private void update(SortedMap<String, QueueView> next, Key queue, String name) {
        OrderedTickets<Entry> left = tickets.get(queue);
        if (left == null) {
            next.remove(name);
        } else {
            next.put(name, QueueView.of(left.list(), Optional.ofNullable(known.get(name)), rule));
        }
    }

    private static Optional<String> nameOf(Key root, Key key) {
        return !key.equals(root) && key.startsWith(root) ? RecipeKeys.nameOf(root, key) : Optional.empty();
    }
}
