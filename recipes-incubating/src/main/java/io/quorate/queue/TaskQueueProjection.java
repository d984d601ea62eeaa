package io.quorate.queue;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.lease.TicketNote;
import io.quorate.queue.TaskQueueSnapshot.Item;
import io.quorate.queue.internal.StoredTask;
import io.quorate.recipe.OrderedTickets;
import io.quorate.recipe.Projection;
import io.quorate.spi.WatchBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Computes the {@link TaskQueueSnapshot} of one task queue from the batches of a watch, for {@link TaskQueue#watchAll}.
 * Each consumer has a ticket (an entry that ends with its session), and a task counts as taken while the ticket that it
 * names exists. Any other task waits, or is set aside if it has reached its limit of failed deliveries.
 */
final class TaskQueueProjection implements Projection<TaskQueueSnapshot> {

    private final Map<Key, StoredTask> tasks = new HashMap<>();
    private final OrderedTickets<TicketOwner> tickets;
    private TaskQueueSnapshot latest = empty();

    private record TicketOwner(String ticket, String owner) {}

    TaskQueueProjection(Key queue) {
        this.tickets = new OrderedTickets<>(
                new TaskKeys(queue).open(),
                entry -> new TicketOwner(
                        entry.key().name(),
                        TicketNote.of(entry.optionalValue().orElse(Bytes.EMPTY)).owner()));
    }

    @Override
    public TaskQueueSnapshot empty() {
        return new TaskQueueSnapshot(List.of(), List.of(), List.of(), List.of());
    }

    @Override
    public TaskQueueSnapshot apply(WatchBatch batch) {
        tickets.apply(batch);
        if (batch.initial()) {
            tasks.clear();
        }
        for (WatchBatch.Change change : batch.changes()) {
            tasks.remove(change.key());
            if (change instanceof WatchBatch.Change.Put put) {
                StoredTask.read(put.entry()).ifPresent(task -> tasks.put(put.key(), task));
            }
        }
        TaskQueueSnapshot next = snapshot();
        if (!next.equals(latest)) {
            latest = next;
        }
        return latest;
    }

    private TaskQueueSnapshot snapshot() {
        Map<String, String> owners = new LinkedHashMap<>();
        tickets.list().forEach(each -> owners.put(each.ticket(), each.owner()));
        List<Item> waiting = new ArrayList<>();
        List<Item> taken = new ArrayList<>();
        List<Item> setAside = new ArrayList<>();
        for (StoredTask task :
                tasks.values().stream().sorted(StoredTask.OLDEST_FIRST).toList()) {
            Optional<String> owner = task.consumer().map(owners::get);
            List<Item> list = owner.isPresent() ? taken : task.isExhausted() ? setAside : waiting;
            list.add(new Item(task.id(), task.deliveries(), task.since(), owner));
        }
        return new TaskQueueSnapshot(waiting, taken, setAside, List.copyOf(owners.values()));
    }
}
