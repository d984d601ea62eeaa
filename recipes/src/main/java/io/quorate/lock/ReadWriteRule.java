package io.quorate.lock;

import io.quorate.internal.LabelCounts;
import io.quorate.lease.Contender;
import io.quorate.lease.GrantRule;
import io.quorate.spi.QueueEntry;
import java.util.List;

/**
 * The grant rule of a read-write lock. Each reader and writer has a ticket (an entry) in one queue, whose label says
 * which of the two it is. The rule decides from the tickets ahead whether a ticket holds the lock.
 */
final class ReadWriteRule implements GrantRule {

    /** The label of a reader's ticket. */
    static final String READ = "r";

    /** The label of a writer's ticket. An unknown label counts as a writer's. */
    static final String WRITE = "w";

    /** A writer waits for all tickets ahead. A reader waits for the last writer ahead, unless that has downgraded. */
    @Override
    public Decision evaluate(QueueState queue) {
        if (!queue.label().equals(READ)) {
            return FIRST_ONLY.evaluate(queue);
        }
        if (!hasExclusiveWriter(queue)) {
            return Decision.granted();
        }
        for (int i = queue.ahead().size() - 1; i >= 0; i--) {
            QueueEntry entry = queue.ahead().get(i);
            if (!entry.label().equals(READ) && !queue.sharing().contains(entry)) {
                return Decision.blockedBy(List.of(entry));
            }
        }
        return Decision.granted();
    }

    /** Returns whether a writer that has not downgraded is ahead, without a visit to each reader. */
    private static boolean hasExclusiveWriter(QueueState queue) {
        List<QueueEntry> ahead = queue.ahead();
        int writers = ahead.size() - LabelCounts.of(ahead, QueueEntry::label).getOrDefault(READ, 0);
        for (QueueEntry entry : queue.sharing()) {
            if (!entry.label().equals(READ) && ahead.contains(entry)) {
                writers--;
            }
        }
        return writers > 0;
    }

    @Override
    public Contender.Mode mode(String label) {
        return label.equals(READ) ? Contender.Mode.SHARED : Contender.Mode.EXCLUSIVE;
    }
}
