package io.quorate.lock;

import io.quorate.Entry;
import io.quorate.internal.LabelCounts;
import io.quorate.lease.Contender;
import io.quorate.lease.GrantRule;
import io.quorate.spi.QueueEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The grant rule of a semaphore. Each acquisition has a ticket (an entry) in the semaphore's queue. Its label states
 * its <i>weight</i>, which is the number of permits that it takes, and the permits in the code of its client. So each
 * client can evaluate each ticket without reading it. The queue's <i>setting</i>, a {@link PermitsOverride}, replaces
 * the permits of all tickets.
 *
 * <p>A ticket <i>fits</i> if its weight and that of all tickets ahead do not exceed its permits. It is granted if it
 * fits, and all tickets ahead fit. The newest holder has counted all other holders, so together they never exceed the
 * largest of their numbers. The second condition keeps the order of the queue if the numbers differ, which a
 * {@link GrantRule} must do for the tickets of one session.
 *
 * <p>A ticket waits for the nearest tickets ahead that alone leave no room for it. Holders leave roughly in the order
 * in which they came, so these are the last to leave.
 */
final class SemaphoreRule implements GrantRule {

    /** In this radix, two numbers of any size fit into the 16 characters of a label, and no digit is an x. */
    private static final int RADIX = 32;

    /** The content of a label. */
    private record Claim(int weight, int permits) {

        /** Stands for the label of a newer release. It never fits, so no client enters behind it. */
        static final Claim UNKNOWN = new Claim(Integer.MAX_VALUE, 0);

        static Claim of(String label) {
            int x = label.indexOf('x');
            if (x < 1) {
                return UNKNOWN;
            }
            try {
                int weight = Integer.parseInt(label, 1, x, RADIX);
                int permits = Integer.parseInt(label, x + 1, label.length(), RADIX);
                return weight > 0 && label(weight, permits).equals(label) ? new Claim(weight, permits) : UNKNOWN;
            } catch (NumberFormatException e) {
                return UNKNOWN;
            }
        }
    }

    static String label(int weight, int permits) {
        return "p" + Integer.toString(weight, RADIX) + "x" + Integer.toString(permits, RADIX);
    }

    @Override
    public Decision evaluate(QueueState queue) {
        Optional<Integer> override =
                queue.setting().map(entry -> PermitsOverride.of(entry).permits());
        List<QueueEntry> ahead = queue.ahead();
        Claim own = Claim.of(queue.label());
        long taken = 0;
        int fewestPermits = Integer.MAX_VALUE;
        for (Map.Entry<String, Integer> label :
                LabelCounts.of(ahead, QueueEntry::label).entrySet()) {
            Claim other = Claim.of(label.getKey());
            taken += (long) other.weight() * label.getValue();
            fewestPermits = Math.min(fewestPermits, override.orElse(other.permits()));
        }
        long room = (long) override.orElse(own.permits()) - own.weight();
        if (taken > room) {
            // Unlike blockedBy, the constructor does not copy the list, which may have thousands of holders.
            return new Decision.Blocked(ahead.subList(firstBlocker(ahead, taken, room), ahead.size()));
        }
        return taken <= fewestPermits ? Decision.granted() : grantIfAllFit(ahead, override);
    }

    /** Checks each ticket ahead. That is necessary only if the clients differ in their numbers of permits. */
    private static Decision grantIfAllFit(List<QueueEntry> ahead, Optional<Integer> override) {
        long before = 0;
        for (int i = 0; i < ahead.size(); i++) {
            Claim other = Claim.of(ahead.get(i).label());
            long room = (long) override.orElse(other.permits()) - other.weight();
            if (before > room) {
                // This ticket has fewer permits in its code. It must fit or leave first.
                return Decision.blockedBy(ahead.subList(firstBlocker(ahead.subList(0, i), before, room), i + 1));
            }
            before += other.weight();
        }
        return Decision.granted();
    }

    /**
     * Returns the last index from which the tickets ahead alone exceed the room that a ticket leaves for others. For a
     * weight above the permits, that is the end of the list: it waits for the override to change. Searches from the
     * nearer end.
     *
     * @param taken the weight of all tickets ahead, which exceeds the room
     */
    private static int firstBlocker(List<QueueEntry> ahead, long taken, long room) {
        if (taken - room < room) {
            int first = 0;
            long behind = taken - weight(ahead.get(0).label());
            while (behind > room) {
                behind -= weight(ahead.get(++first).label());
            }
            return first;
        }
        int first = ahead.size();
        long nearest = 0;
        while (nearest <= room) {
            nearest += weight(ahead.get(--first).label());
        }
        return first;
    }

    private static int weight(String label) {
        return Claim.of(label).weight();
    }

    @Override
    public boolean heldBefore(Entry ticket, Entry setting) {
        // The second condition excludes the tickets after a restore, whatever their tokens are.
        return ticket.createRevision() <= PermitsOverride.of(setting).lastHolder()
                && ticket.createRevision() < setting.modRevision();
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
