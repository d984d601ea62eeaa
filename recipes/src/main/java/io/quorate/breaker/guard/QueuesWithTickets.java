package io.quorate.breaker.guard;

import io.quorate.Key;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The queues in which a session has a ticket, which is its place among the waiters, or has requested one. An open guard
 * still lets the session read these queues. Safe for use by many threads.
 */
final class QueuesWithTickets {

    /** The tickets and requests of each queue. Each set is accessed only within a computation of the map. */
    private final Map<Key, Set<Object>> queues = new ConcurrentHashMap<>();

    void add(Key queue, Object ticketOrRequest) {
        queues.compute(queue, (key, known) -> {
            Set<Object> all = known == null ? new HashSet<>() : known;
            all.add(ticketOrRequest);
            return all;
        });
    }

    void remove(Key queue, Object ticketOrRequest) {
        queues.computeIfPresent(queue, (key, known) -> {
            known.remove(ticketOrRequest);
            return known.isEmpty() ? null : known;
        });
    }

    boolean include(Key queue) {
        return queues.containsKey(queue);
    }
}
