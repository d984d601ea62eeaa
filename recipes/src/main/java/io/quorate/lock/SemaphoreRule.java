package io.quorate.lock;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.TooLargeException;
import io.quorate.lease.Contender;
import io.quorate.lease.GrantRule;
import io.quorate.spi.QueueEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The grant rule of a semaphore. Each acquisition has a ticket (an entry) in the semaphore's queue, and its
 * <i>weight</i> is the number of permits that it takes. A ticket is granted if its weight and that of all tickets ahead
 * fit into the permits, which are stored in a separate entry, the queue's <i>setting</i>.
 *
 * <p>A ticket waits for the nearest tickets ahead that alone leave no room for it. Holders leave roughly in the order
 * in which they came, so these are the last to leave. The weight of a ticket is in its label, so that counting does not
 * require their values.
 *
 * @param what the semaphore in words, for messages
 */
record SemaphoreRule(String what) implements GrantRule {

    private static final String PREFIX = "p";

    static String label(int weight) {
        return PREFIX + weight;
    }

    /**
     * Returns the weight that a label states. A label of any other form is that of a newer release: it counts as more
     * than any semaphore has, so that no client enters beside it.
     */
    static int weight(String label) {
        try {
            int weight = label.startsWith(PREFIX) ? Integer.parseInt(label.substring(PREFIX.length())) : 0;
            return label(weight).equals(label) && weight > 0 ? weight : Integer.MAX_VALUE;
        } catch (NumberFormatException e) {
            return Integer.MAX_VALUE;
        }
    }

    static Bytes setting(int permits) {
        return Bytes.utf8(Integer.toString(permits));
    }

    /** Reads the number of permits; empty if what is stored is not one, as after an operator's mistake. */
    static OptionalInt storedPermits(Entry setting) {
        try {
            return OptionalInt.of(
                    Integer.parseInt(setting.optionalValue().map(Bytes::utf8).orElse("")));
        } catch (NumberFormatException e) {
            return OptionalInt.empty();
        }
    }

    @Override
    public Decision evaluate(QueueState queue) {
        Optional<Entry> setting = queue.setting();
        if (setting.isEmpty() || storedPermits(setting.get()).isEmpty()) {
            // The permits are not known yet, or malformed. No blockers means that the ticket waits for the setting.
            return Decision.blockedBy(List.of());
        }
        int permits = storedPermits(setting.get()).getAsInt();
        int weight = weight(queue.label());
        if (weight > permits) {
            return Decision.refused(new TooLargeException("permits of " + what, permits, weight));
        }
        List<QueueEntry> blockers = new ArrayList<>();
        long taken = 0;
        for (int i = queue.ahead().size() - 1; i >= 0; i--) {
            QueueEntry entry = queue.ahead().get(i);
            blockers.add(entry);
            taken += weight(entry.label());
            if (taken + weight > permits) {
                return Decision.blockedBy(blockers);
            }
        }
        return Decision.granted();
    }

    @Override
    public Contender.Mode mode(String label) {
        return Contender.Mode.SHARED;
    }

    @Override
    public int permits(String label) {
        return weight(label);
    }
}
