package io.quorate.lease;

import io.quorate.spi.QueueEntry;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Proves that a new ticket (queue entry) is directly behind another one, without a list of the whole queue.
 *
 * <p>Sequence numbers order the tickets that exist at the same time. So no ticket is between two with consecutive
 * numbers, provided that the older one still existed when the newer one was created. One read of the older ticket shows
 * that. The numbers alone prove nothing: a backend may give the number of a departed ticket to another client, and a
 * queue that was deleted counts from the start. Confined to the session's event loop.
 */
final class PredecessorChecks {

    private record Pair(QueueEntry older, QueueEntry newer) {}

    private final Session session;

    /** The pairs of the latest check, and those of them that it has confirmed. */
    private Set<Pair> asked = Set.of();

    private Set<Pair> confirmed = Set.of();
    private boolean isRunning;

    PredecessorChecks(Session session) {
        this.session = session;
    }

    /** Returns whether two tickets have consecutive numbers. */
    static boolean areConsecutive(@Nullable QueueEntry older, QueueEntry newer) {
        return older != null && newer.name().sequence() - older.name().sequence() == 1;
    }

    boolean isRunning() {
        return isRunning;
    }

    boolean wasAsked(QueueEntry older, QueueEntry newer) {
        return asked.contains(new Pair(older, newer));
    }

    boolean isConfirmed(QueueEntry older, QueueEntry newer) {
        return confirmed.contains(new Pair(older, newer));
    }

    /**
     * Checks a run of consecutive tickets with one round trip, and forgets the earlier results.
     *
     * @param first the predecessor of the first new ticket
     * @param arrived the session's new tickets, oldest first
     * @param whenDone runs when all reads have succeeded or failed
     */
    void check(QueueEntry first, List<QueueEntry> arrived, Runnable whenDone) {
        isRunning = true;
        asked = new HashSet<>();
        confirmed = new HashSet<>();
        List<CompletableFuture<?>> reads = new ArrayList<>();
        QueueEntry older = first;
        for (QueueEntry newer : arrived) {
            if (!areConsecutive(older, newer)) {
                break;
            }
            Pair pair = new Pair(older, newer);
            asked.add(pair);
            reads.add(session.get(older.key(), Read.ANY).thenAccept(found -> {
                if (found.isPresent()) {
                    confirmed.add(pair);
                }
            }));
            older = newer;
        }
        CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new)).whenComplete((all, failure) -> {
            isRunning = false;
            whenDone.run();
        });
    }
}
