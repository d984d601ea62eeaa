package io.quorate.leader;

import io.quorate.Incubating;
import io.quorate.QuorateException;
import io.quorate.QuorateListener;
import io.quorate.internal.Printable;
import io.quorate.lease.Lease.LossCause;
import java.time.Duration;

/** An event of a candidate for a leadership. A {@link QuorateListener} receives it. Later releases may add events. */
@Incubating
public sealed interface LeadershipEvent extends QuorateListener.Event {

    /** Returns the {@linkplain QuorateListener.Event#familyOf family} of the name. */
    String family();

    /**
     * A candidate leads. A {@link Ended} follows before the same candidate leads again.
     *
     * @param term the number of the term, which is the fencing token
     * @param waited the time since the candidate joined the queue
     */
    record Acquired(String family, long term, Duration waited) implements LeadershipEvent {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * A candidate no longer leads.
     *
     * @param held the length of the term
     * @param cause {@link LossCause#RELEASED} if the candidate stepped down or was closed, or its task ended by itself.
     *     A task that had to stop because the lease was about to expire ends with {@link LossCause#DEADLINE_PASSED}
     */
    record Ended(String family, long term, Duration held, LossCause cause) implements LeadershipEvent {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * A candidate could not join the queue and will try again.
     *
     * @param delay the time until the next attempt
     */
    record Retrying(String family, QuorateException failure, Duration delay) implements LeadershipEvent {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /** A candidate gave up for good. */
    record Failed(String family, QuorateException cause) implements LeadershipEvent {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }
}
