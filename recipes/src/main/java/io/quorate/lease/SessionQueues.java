package io.quorate.lease;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/**
 * The queues in which one session has tickets. Confined to the session's event loop, except for {@link #session()}.
 *
 * <p>A {@link LocalQueue} keeps its state for a few seconds after the last use, because clients often acquire the same
 * lock again soon. The number of idle lines is bounded.
 */
final class SessionQueues {

    /** How long an idle line is kept. */
    private static final Duration LINGER = Duration.ofSeconds(5);

    /** How many idle lines are kept at most, unless even more are in use. */
    private static final int MAX_IDLE = 64;

    private final Session session;
    private final Map<Key, LocalQueue> lines = new LinkedHashMap<>();
    private boolean sweeping;

    /** How many lines there may be before the idle ones are counted again. */
    private int linesBeforeCount = MAX_IDLE;

    private SessionQueues(Session session) {
        this.session = session;
    }

    /** Begins to follow the state of a session, on its event loop. */
    static SessionQueues of(Session session) {
        SessionQueues queues = new SessionQueues(session);
        session.onState(queues::sessionIs);
        return queues;
    }

    /** Returns the session. */
    Session session() {
        return session;
    }

    /** Returns how many tickets are in a queue as far as the session knows; zero if it has none there. */
    int sizeOf(Key queue) {
        LocalQueue line = lines.get(queue);
        return line == null ? 0 : line.size();
    }

    /** Returns whether the session has its turn in a queue. */
    boolean isHeldHere(Key queue) {
        LocalQueue line = lines.get(queue);
        return line != null && line.isHeldHere();
    }

    /** Begins to watch the setting of a queue, which the caller joins next. */
    void watchSetting(Key queue, QueueSetting setting) {
        line(queue).watchSetting(setting);
        // The watch must also end if the backend refuses the ticket at once.
        sweepLater();
    }

    /** Takes note of tickets that were seen to share their turn, ahead of a place that is taken there right after. */
    void noteSharing(Key queue, Set<QueueEntry> entries) {
        if (!entries.isEmpty()) {
            line(queue).noteSharing(entries);
        }
    }

    /** Takes the places, each at the end of its queue, by one commit. */
    void join(List<? extends Waiter> places, String label, Bytes note) {
        List<Key> queues = new ArrayList<>(places.size());
        places.forEach(place -> queues.add(place.queue));
        boolean listed = !isCrowded(queues);
        CompletableFuture<List<Ticket>> request = session.enqueueAll(queues, label, note, listed);
        List<CompletableFuture<Ticket>> parts = new ArrayList<>();
        for (Waiter place : places) {
            CompletableFuture<Ticket> part = new CompletableFuture<>();
            parts.add(part);
            place.withdrawal = () -> request.cancel(false);
            line(place.queue).expect(place, part, listed);
        }
        dropSurplus();
        sweepLater();
        request.whenComplete((tickets, failure) -> {
            for (int i = 0; i < parts.size(); i++) {
                if (tickets == null) {
                    parts.get(i).completeExceptionally(failure);
                } else {
                    parts.get(i).complete(tickets.get(i));
                }
            }
        });
    }

    private boolean isCrowded(List<Key> queues) {
        for (Key queue : queues) {
            LocalQueue line = lines.get(queue);
            if (line == null || !line.isCrowded()) {
                return false;
            }
        }
        return true;
    }

    private LocalQueue line(Key queue) {
        LocalQueue line = lines.remove(queue);
        if (line == null) {
            line = new LocalQueue(session, queue);
        }
        // Put in again at the end, so that the order of the map is that of the last use.
        lines.put(queue, line);
        return line;
    }

    void leave(Waiter place) {
        LocalQueue line = lines.get(place.queue);
        if (line != null) {
            line.leave(place);
        }
    }

    /** Ends all that is held and waited for, because the session is about to be closed. */
    void end() {
        tell(SessionState.CLOSED);
    }

    private void sessionIs(SessionState state) {
        tell(state);
        if (state.isTerminal()) {
            lines.clear();
        }
    }

    private void tell(SessionState state) {
        List<LocalQueue> all = List.copyOf(lines.values());
        if (state.isTerminal()) {
            // A place that hears of the end from one line leaves the others, too, so first end all of them.
            all.forEach(line -> line.sessionEnds(state));
        }
        all.forEach(line -> line.sessionIs(state));
    }

    private void dropSurplus() {
        if (lines.size() <= linesBeforeCount) {
            // Counting takes time in proportion to the lines, and this is part of every acquisition.
            return;
        }
        long idle = lines.values().stream().filter(LocalQueue::isIdle).count();
        linesBeforeCount = MAX_IDLE + 2 * (lines.size() - (int) idle);
        var each = lines.values().iterator();
        while (idle > MAX_IDLE && each.hasNext()) {
            LocalQueue line = each.next();
            if (line.isIdle()) {
                each.remove();
                line.close();
                idle--;
            }
        }
    }

    private void sweepLater() {
        if (sweeping) {
            return;
        }
        try {
            session.eventLoop().schedule(this::sweep, LINGER);
            sweeping = true;
        } catch (RejectedExecutionException e) {
            // The session has ended, and its watches with it.
            lines.clear();
        }
    }

    /** Drops what has been idle since the last sweep at the latest. */
    private void sweep() {
        sweeping = false;
        linesBeforeCount = MAX_IDLE;
        lines.values().removeIf(line -> {
            boolean drop = line.wasIdleBefore();
            if (drop) {
                line.close();
            }
            return drop;
        });
        if (!lines.isEmpty()) {
            sweepLater();
        }
    }
}
