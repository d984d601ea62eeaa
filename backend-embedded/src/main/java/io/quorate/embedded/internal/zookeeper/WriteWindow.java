package io.quorate.embedded.internal.zookeeper;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits the writes that the ZooKeeper clients of one member have in flight, so that they fill neither the connection
 * to the leader nor its queue. A full window opens again when half of it is free. Confined to the ensemble's loop.
 */
final class WriteWindow {

    private final RequestScheduler scheduler;
    private final Set<RequestScheduler.Task> waiting = new LinkedHashSet<>();
    private long bytes;
    private long opensAtBytes;
    private boolean full;

    WriteWindow(RequestScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Returns whether a connection may write. If not, its task is scheduled when the window opens. */
    boolean admits(RequestScheduler.Task task) {
        if (full) {
            waiting.add(task);
        }
        return !full;
    }

    /** Adds a write, which may be larger than the rest of the window. */
    void sent(long weight, long limit) {
        bytes += weight;
        opensAtBytes = limit / 2;
        full |= bytes >= limit;
    }

    void answered(long weight) {
        bytes = Math.max(0, bytes - weight);
        if (full && bytes <= opensAtBytes) {
            full = false;
            List<RequestScheduler.Task> next = List.copyOf(waiting);
            waiting.clear();
            scheduler.scheduleAll(next);
        }
    }

    void forget(RequestScheduler.Task task) {
        waiting.remove(task);
    }

    /** Forgets the writes of an epoch that has ended, and its connections. */
    void clear() {
        waiting.clear();
        bytes = 0;
        full = false;
    }
}
