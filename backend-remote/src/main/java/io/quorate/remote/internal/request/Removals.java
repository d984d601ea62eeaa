package io.quorate.remote.internal.request;

import io.quorate.spi.kit.SessionEventLoop;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Removals of tickets that are ready to be sent.
 *
 * <p>ZooKeeper forces each transaction to its disks. A client that releases a lock and acquires one again therefore
 * sends both in one transaction: the next write takes the removals with it. They never wait for a write that may not
 * come, but leave as soon as the event loop has run the tasks that it already had. Confined to the event loop.
 */
public final class Removals {

    private final SessionEventLoop eventLoop;
    private final Dispatcher dispatcher;
    private final Set<TicketRemoval> ready = new LinkedHashSet<>();

    public Removals(SessionEventLoop eventLoop, Dispatcher dispatcher) {
        this.eventLoop = eventLoop;
        this.dispatcher = dispatcher;
    }

    /** Adds a removal, which {@link #take} returns or {@link TicketRemoval#sendAlone} sends. */
    void add(TicketRemoval removal) {
        if (ready.isEmpty()) {
            eventLoop.post(this::send);
        }
        ready.add(removal);
    }

    /**
     * Returns the removals that a transaction takes with it: the first ones, whose requests have at most this number of
     * bytes.
     */
    public List<TicketRemoval> take(long bytes) {
        List<TicketRemoval> taken = new ArrayList<>();
        long left = bytes;
        for (TicketRemoval removal : ready) {
            left -= Requests.size(removal.path(), 0);
            if (left < 0) {
                break;
            }
            taken.add(removal);
        }
        taken.forEach(ready::remove);
        return taken;
    }

    /** Sends each removal by itself, for a request that has to follow them. */
    public void send() {
        List<TicketRemoval> rest = take(Long.MAX_VALUE);
        if (dispatcher.isConnected()) {
            // Otherwise they are added again after the reconnection.
            rest.forEach(TicketRemoval::sendAlone);
        }
    }
}
