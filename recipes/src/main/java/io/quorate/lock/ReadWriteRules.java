package io.quorate.lock;

import io.quorate.lease.Contender;
import io.quorate.lease.GrantRule;
import io.quorate.spi.QueueEntry;
import java.util.List;

/** Decides which tickets of a read-write lock block which others. */
final class ReadWriteRules {

    /** The label of a reader's ticket. */
    static final String READ = "r";

    /** The label of a writer's ticket. */
    static final String WRITE = "w";

    /** A reader waits for the last writer ahead of it, unless that has turned into a reader. */
    static final GrantRule READER = queue -> {
        for (int i = queue.ahead().size() - 1; i >= 0; i--) {
            QueueEntry entry = queue.ahead().get(i);
            if (!entry.label().equals(READ) && !queue.sharing().contains(entry)) {
                return GrantRule.Decision.behind(List.of(entry));
            }
        }
        return GrantRule.Decision.turn();
    };

    private ReadWriteRules() {}

    static QueueContended.Claimed claimed(String label) {
        return label.equals(READ)
                ? new QueueContended.Claimed(READER, Contender.Mode.SHARED, 1)
                : QueueContended.Claimed.EXCLUSIVE;
    }
}
