package io.quorate.queue;

import io.quorate.Key;
import io.quorate.queue.internal.StoredTask;
import io.quorate.recipe.OrderedTickets;
import io.quorate.spi.WatchBatch;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tasks and the consumers of a queue as one client sees them, and the decision which tasks it should take. It also
 * tracks the failures on this client, which delay its next attempts. Used by one thread at a time.
 *
 * <p>Each consumer has a ticket, an entry that ends with its session, and a taken task names that ticket. A task is
 * <i>free</i> if it names no existing ticket, unless it has failed so often that it is <i>set aside</i>. That follows
 * from the latest state alone, so it does not matter which states the watch has skipped. The delay of a failed task
 * runs on this client's clock, from the moment when it first saw the task.
 *
 * <p>Every consumer takes the oldest free task whose delay is over. To avoid races, each task has one preferred
 * consumer. That consumer follows from the task's slot (its number within the capacity) and changes with each delivery,
 * so that a broken consumer does not get the same task again and again. The others wait a few milliseconds longer, one
 * after the other, in case the first one is busy or paused. This only saves requests: a commit decides which consumer
 * gets a task.
 */
final class TaskBoard {

    /** How long a consumer leaves a task to the one that ranks before it. */
    static final Duration FALLBACK_DELAY = Duration.ofMillis(10);

    /** The names of the consumers' tickets, in the order of joining. All clients rank the consumers by this order. */
    private final OrderedTickets<String> tickets;

    private final Map<Key, Seen> tasks = new HashMap<>();

    private final FailureHistory history = new FailureHistory();

    /** When the consumers last had a reason to try the same task at once. */
    private long contendedNanos;

    /** A task, and when its delay ends. */
    private record Seen(StoredTask task, long readyNanos) {}

    TaskBoard(Key queue, long nowNanos) {
        this.tickets = new OrderedTickets<>(queue, entry -> entry.key().name());
        this.contendedNanos = nowNanos;
    }

    /** Applies a batch of a watch on all tasks and consumers. */
    void apply(WatchBatch batch, long nowNanos) {
        Map<String, Seen> delayed = new HashMap<>();
        delayed().forEach(seen -> delayed.put(seen.task().id(), seen));
        // Tasks that vanish were probably finished by others. That matters only if tasks have failed on this client.
        Set<String> gone = history.isEmpty() ? new HashSet<>() : ids();
        if (batch.initial()) {
            tasks.clear();
        }
        for (WatchBatch.Change change : batch.changes()) {
            tasks.remove(change.key());
            if (change instanceof WatchBatch.Change.Put put) {
                StoredTask.read(put.entry()).ifPresent(task -> add(task, delayed, nowNanos));
            }
        }
        if (!gone.isEmpty()) {
            gone.removeAll(ids());
            gone.forEach(id -> history.removed(id, nowNanos));
        }
        List<String> before = tickets.list();
        if (tickets.apply(batch) && !tickets.list().containsAll(before)) {
            contended(nowNanos);
        }
    }

    private Set<String> ids() {
        return tasks.values().stream().map(seen -> seen.task().id()).collect(Collectors.toCollection(HashSet::new));
    }

    /**
     * Adds a task. A delay that is already running does not start again with a new watch, or when a closing consumer
     * stores the remaining delay.
     */
    private void add(StoredTask task, Map<String, Seen> delayed, long nowNanos) {
        long nanos = task.delay().toNanos();
        Seen earlier = delayed.get(task.id());
        if (earlier != null && earlier.task().deliveries() == task.deliveries()) {
            nanos = Math.min(nanos, earlier.readyNanos() - nowNanos);
        }
        tasks.put(task.key(), new Seen(task, nowNanos + nanos));
    }

    /** Forgets a task that this client is about to take. */
    void remove(StoredTask task) {
        tasks.remove(task.key());
    }

    /** Records that this client has finished a task. */
    void finished(StoredTask task) {
        remove(task);
        history.succeeded();
    }

    /** Records that a task has failed on this client. */
    void failed(StoredTask task, long nowNanos) {
        history.failed(task, nowNanos);
    }

    /**
     * Returns whether the next failure of a free task would not count, because this client is probably at fault: the
     * task has failed here, and other consumers finish their tasks or have not tried it yet.
     */
    boolean isSuspect(StoredTask task, long nowNanos) {
        return history.isSuspect(task, tickets.size() > 1, nowNanos);
    }

    private Duration extraDelay(StoredTask task, long nowNanos) {
        return history.extraDelay(task, tickets.size() > 1, nowNanos);
    }

    /**
     * Restarts the fallback delays of this client, because it has lost a race or a consumer has left tasks to all
     * others.
     */
    void contended(long nowNanos) {
        contendedNanos = nowNanos;
    }

    /**
     * Returns the tasks that a consumer should take now, the oldest first. The list ends before the first task that
     * this consumer must still leave to others, so that it keeps the order.
     *
     * @param consumer the name of its ticket
     */
    List<StoredTask> due(String consumer, long nowNanos) {
        int count = Math.max(1, tickets.size());
        int own = tickets.list().indexOf(consumer);
        return available(nowNanos)
                .sorted(Comparator.comparing(Seen::task, StoredTask.OLDEST_FIRST))
                .takeWhile(seen -> Math.min(nowNanos - seen.readyNanos(), nowNanos - contendedNanos)
                        >= fallbackNanos(
                                Math.floorMod(seen.task().slot() + seen.task().deliveries() - own, count)))
                .map(Seen::task)
                .toList();
    }

    /** Returns whether a task is due for this client, or will be after its fallback delay. */
    boolean hasAvailableTask(long nowNanos) {
        return available(nowNanos).findAny().isPresent();
    }

    private Stream<Seen> available(long nowNanos) {
        return free(nowNanos).filter(seen -> nowNanos - seen.readyNanos() >= 0);
    }

    /** Returns after which time a task may be due although nothing has changed; empty if no task is free. */
    Optional<Duration> untilDue(long nowNanos) {
        return free(nowNanos)
                .map(seen -> seen.readyNanos() - nowNanos)
                .map(nanos -> nanos > 0 ? Duration.ofNanos(nanos) : FALLBACK_DELAY)
                .min(Comparator.naturalOrder());
    }

    /** Returns whether an older task than the given one is free and has no delay. */
    boolean hasFreeTaskBefore(StoredTask task, long nowNanos) {
        return available(nowNanos)
                .map(Seen::task)
                .anyMatch(other -> other.delay().isZero() && StoredTask.OLDEST_FIRST.compare(other, task) < 0);
    }

    /** Returns whether the queue has no other consumer than the given one. */
    boolean isAlone(String consumer) {
        return tickets.list().equals(List.of(consumer));
    }

    /** Returns whether a task has a delay, even one that is over. */
    boolean hasDelays() {
        return delayed().findAny().isPresent();
    }

    /** Returns the rest of the delay of the oldest tasks that have one. */
    Map<StoredTask, Duration> remainingDelays(int maxTasks, long nowNanos) {
        Map<StoredTask, Duration> remaining = new LinkedHashMap<>();
        delayed()
                .sorted(Comparator.comparing(Seen::task, StoredTask.OLDEST_FIRST))
                .limit(maxTasks)
                .forEach(seen ->
                        remaining.put(seen.task(), Duration.ofNanos(Math.max(0, seen.readyNanos() - nowNanos))));
        return remaining;
    }

    private Stream<Seen> delayed() {
        return tasks.values().stream().filter(seen -> !seen.task().delay().isZero());
    }

    /**
     * Returns the tasks that are not set aside and have no consumer, each with the time from which this client may take
     * it. A ticket that is gone never returns.
     */
    private Stream<Seen> free(long nowNanos) {
        Set<String> consumers = Set.copyOf(tickets.list());
        return tasks.values().stream()
                .filter(seen -> !seen.task().isExhausted())
                .filter(seen ->
                        seen.task().consumer().filter(consumers::contains).isEmpty())
                .map(seen -> new Seen(
                        seen.task(),
                        seen.readyNanos() + extraDelay(seen.task(), nowNanos).toNanos()));
    }

    /**
     * Returns how long a consumer leaves a task to others. Rank 0 is the preferred consumer, which does not wait. Rank
     * 1 waits one step, ranks 2 and 3 two steps, and so on, so that the last one need not wait long.
     */
    private static long fallbackNanos(int rank) {
        return FALLBACK_DELAY.toNanos() * (Integer.SIZE - Integer.numberOfLeadingZeros(rank));
    }
}
