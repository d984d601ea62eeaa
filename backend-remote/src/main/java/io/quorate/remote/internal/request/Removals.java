package io.quorate.remote.internal.request;

import io.quorate.spi.kit.SessionEventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Removals of tickets that are ready to be sent.
 *
 * <p>Each transaction costs ZooKeeper much more than an operation within it. So the session's next write takes the
 * removals with it. On a busy session, they wait for that write for a millisecond at most. Otherwise they leave
 * together, as soon as the event loop has run the tasks that it already had. Confined to the event loop.
 */
public final class Removals {

    /** With so many other operations open, a write will probably follow. A removal would queue behind them anyway. */
    private static final int BUSY_OPERATIONS = 3;

    private static final Duration LINGER = Duration.ofMillis(1);

    private final SessionEventLoop eventLoop;
    private final Dispatcher dispatcher;
    private final Set<TicketRemoval> ready = new LinkedHashSet<>();

    public Removals(SessionEventLoop eventLoop, Dispatcher dispatcher) {
        this.eventLoop = eventLoop;
        this.dispatcher = dispatcher;
    }

    /** Adds a removal, which {@link #take} returns or {@link #send} sends. */
    void add(TicketRemoval removal) {
        ready.add(removal);
        Runnable sendUnlessTaken = () -> {
            if (ready.contains(removal)) {
                send();
            }
        };
        if (dispatcher.unfinished() - ready.size() >= BUSY_OPERATIONS) {
            eventLoop.schedule(sendUnlessTaken, LINGER);
        } else {
            eventLoop.post(sendUnlessTaken);
        }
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

    /** Sends the removals now, in as few transactions as possible. A later request follows them. */
    public void send() {
        if (!dispatcher.isConnected()) {
            // They are added again after the reconnection.
            ready.clear();
        }
        while (!ready.isEmpty()) {
            TicketRemoval first = ready.iterator().next();
            ready.remove(first);
            first.sendWithOthers();
        }
    }
}
