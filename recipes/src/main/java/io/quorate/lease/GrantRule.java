package io.quorate.lease;

import io.quorate.Entry;
import io.quorate.QuorateException;
import io.quorate.spi.QueueEntry;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether it is the turn of a place in a queue, and if not, for which tickets it waits.
 *
 * <p>A rule must be monotone in two ways. First, if a place has to wait, the session's places behind it have to wait as
 * well. So the session judges its places from the front, and stops at the first one that has to wait. Second, a place
 * keeps its turn when others leave. The list of the tickets ahead may contain some that have left, and the rule is then
 * only too careful.
 */
@FunctionalInterface
public interface GrantRule {

    /** Mutual exclusion: it is the turn of the first ticket only. */
    GrantRule FIRST_ONLY = queue -> queue.ahead().isEmpty()
            ? Decision.turn()
            : Decision.behind(List.of(queue.ahead().get(queue.ahead().size() - 1)));

    /** Judges a place by the tickets ahead of it. */
    Decision evaluate(QueueState queue);

    /**
     * The known tickets ahead of a place.
     *
     * @param ahead the tickets ahead, in the order of the queue; some of them may have left
     * @param sharing those of them that had an exclusive turn and share it now
     * @param setting the entry on which the rule depends; empty if there is none, or if the session has not read it yet
     */
    record QueueState(List<QueueEntry> ahead, Set<QueueEntry> sharing, Optional<Entry> setting) {}

    /** The decision of a rule about a place. */
    sealed interface Decision {

        /** It is its turn. */
        record Turn() implements Decision {}

        /**
         * It waits.
         *
         * @param blockers some of the tickets ahead: as long as all of them exist, the place has to wait. Empty if it
         *     waits for the setting
         */
        record Behind(List<QueueEntry> blockers) implements Decision {}

        /**
         * It will never have its turn.
         *
         * @param cause why
         */
        record Refused(QuorateException cause) implements Decision {}

        /** Returns that it is the turn of the place. */
        static Decision turn() {
            return new Turn();
        }

        /** Returns that it waits. */
        static Decision behind(List<QueueEntry> blockers) {
            return new Behind(List.copyOf(blockers));
        }

        /** Returns that it will never have its turn. */
        static Decision refused(QuorateException cause) {
            return new Refused(cause);
        }
    }
}
