package io.quorate.lease;

import io.quorate.Entry;
import io.quorate.ForAuthors;
import io.quorate.QuorateException;
import io.quorate.internal.Printable;
import io.quorate.spi.QueueEntry;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a ticket in a {@link WaitQueue} is granted, and if not, which tickets block it. All clients of a
 * queue must use the same rule.
 *
 * <p>A rule must be monotone in two ways. First, if a ticket has to wait, the tickets of the same session behind it
 * have to wait as well. So a session evaluates its tickets from the front, and stops at the first one that is blocked.
 * Second, a ticket stays granted when others leave. The list of the tickets ahead may contain some that have left, and
 * the rule is then only too careful.
 *
 * <p>A rule runs on the event loop, possibly many times for one ticket. It must be fast and depend on its argument
 * only, and must not change or keep that argument. If it throws, the acquisition fails.
 */
@FunctionalInterface
@ForAuthors
public interface GrantRule {

    /** Mutual exclusion: grants only the first ticket. */
    GrantRule FIRST_ONLY = queue -> queue.ahead().isEmpty()
            ? Decision.granted()
            : Decision.blockedBy(List.of(queue.ahead().get(queue.ahead().size() - 1)));

    /** Evaluates a ticket by its label and the tickets ahead of it. */
    Decision evaluate(QueueState queue);

    /** Returns the mode that a {@link QueueView} shows for a label. By default it is exclusive. */
    default Contender.Mode mode(String label) {
        return Contender.Mode.EXCLUSIVE;
    }

    /** Returns the permits that a {@link QueueView} shows for a label. By default it is 1. */
    default int permits(String label) {
        return 1;
    }

    /**
     * Returns whether a {@link QueueView} shows a ticket as a holder although the rule blocks it now, because it was
     * granted before the setting changed. By default it does not.
     */
    default boolean heldBefore(Entry ticket, Entry setting) {
        return false;
    }

    /**
     * The queue as one ticket sees it.
     *
     * @param label the label of that ticket
     * @param ahead the tickets ahead, in the order of the queue; some of them may have left
     * @param sharing those of them that are known to {@linkplain TicketLease#share share} their grant
     * @param setting the {@linkplain WaitQueue.Builder#setting entry} on which the rule depends; empty if there is none
     */
    record QueueState(String label, List<QueueEntry> ahead, Set<QueueEntry> sharing, Optional<Entry> setting) {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /** The decision of a rule about a ticket. */
    sealed interface Decision {

        /** The ticket is granted. */
        record Granted() implements Decision {}

        /**
         * The ticket waits.
         *
         * @param blockers some of the tickets ahead: as long as all of them exist, the ticket has to wait. Empty only
         *     if it waits for the setting
         */
        record Blocked(List<QueueEntry> blockers) implements Decision {}

        /**
         * The ticket will never be granted.
         *
         * @param cause the failure of the acquisition
         */
        record Refused(QuorateException cause) implements Decision {}

        /** Returns the decision to grant the ticket. */
        static Decision granted() {
            return new Granted();
        }

        /** Returns the decision to wait until one of some tickets leaves, or until the setting changes. */
        static Decision blockedBy(List<QueueEntry> blockers) {
            return new Blocked(List.copyOf(blockers));
        }

        /** Returns the decision to fail the acquisition. */
        static Decision refused(QuorateException cause) {
            return new Refused(cause);
        }
    }
}
