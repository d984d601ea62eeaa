package io.quorate.queue;

import static io.quorate.spi.kit.BackendText.printable;

import io.quorate.Incubating;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The tasks and consumers of a queue at one revision, without payloads. Tasks are in the order in which they were put.
 *
 * @param waiting the tasks that wait for a consumer, or for the end of their delay
 * @param taken the tasks that consumers work on
 * @param setAside the tasks that were delivered too often without success
 * @param consumers the owner names of the clients that work on a task or wait for one
 */
@Incubating
public record TaskQueueSnapshot(List<Item> waiting, List<Item> taken, List<Item> setAside, List<String> consumers) {

    /** Copies the lists, and escapes foreign text. */
    public TaskQueueSnapshot {
        waiting = List.copyOf(waiting);
        taken = List.copyOf(taken);
        setAside = List.copyOf(setAside);
        consumers = consumers.stream().map(owner -> printable(owner)).toList();
    }

    /**
     * A task without its payload.
     *
     * @param id identifies the task in its queue
     * @param deliveries how often consumers have received the task
     * @param since when the task was put, taken, returned or put back, by the backend's wall clock
     * @param consumer the owner name of the client that works on it, if any
     */
    public record Item(String id, int deliveries, Instant since, Optional<String> consumer) {

        /** Escapes foreign text. */
        public Item {
            id = printable(id);
            consumer = consumer.map(owner -> printable(owner));
        }
    }
}
