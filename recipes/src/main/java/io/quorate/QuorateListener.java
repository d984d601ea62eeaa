package io.quorate;

import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigSnapshot;
import io.quorate.job.JobSnapshot;
import io.quorate.lease.Lease.LossCause;
import io.quorate.spi.SessionState;
import io.quorate.spi.internal.Printable;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Receives the events of a client, for metrics and logs.
 *
 * <p>The client calls the listener on its callback executor, one event at a time, and the events of each recipe in their order. If the
 * listener throws, the client logs it and delivers the next event. If the listener is slow, up to 4,096 events wait for it. Further events of
 * locks and operations are dropped, and others only if 1,024 more wait; {@link EventsDropped} reports how many. Without a listener the client
 * measures nothing.
 *
 * <p>An event names the <em>family</em> of a lock and not its name: {@code orders} for {@code orders/42}. A metric with the family as its
 * label has few time series.
 */
@FunctionalInterface
public interface QuorateListener {

    /** Receives the next event. */
    void onEvent(Event event);

    /** Something that happened in a client. Later releases may add events, so a {@code switch} over them needs a default branch. */
    sealed interface Event {}

    /**
     * The client's session has another state. The first event of each session is {@link SessionState#CONNECTED}, when it was opened.
     *
     * @param state the new state
     */
    record SessionChanged(SessionId session, SessionState state) implements Event {}

    /**
     * The client holds a lock, or permits of a semaphore.
     *
     * @param token the fencing token of the lease
     * @param waited the time since the call
     * @param waiters the number of other contenders in the queue that this client knows of: its own ones, and those ahead of them
     */
    record LockAcquired(String family, long token, Duration waited, int waiters) implements Event {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * An attempt to get a lock ended without a lease: it timed out, was cancelled or failed, or the lock was taken.
     *
     * @param waited the time since the call
     */
    record LockNotAcquired(String family, Duration waited) implements Event {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * The holder gave a lock back.
     *
     * @param held the time since the grant
     */
    record LockReleased(String family, long token, Duration held) implements Event {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * The client lost a lock that it had not given back.
     *
     * @param held the time since the grant
     */
    record LockLost(String family, long token, Duration held, LossCause cause) implements Event {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * A candidate leads. A {@link LeadershipEnded} follows before the same candidate leads again.
     *
     * @param term the number of the term, which is the fencing token
     * @param waited the time since the candidate joined the queue
     */
    record LeadershipAcquired(String family, long term, Duration waited) implements Event {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * A candidate no longer leads.
     *
     * @param held the length of the term
     * @param cause {@link LossCause#RELEASED} if the candidate stepped down
     */
    record LeadershipEnded(String family, long term, Duration held, LossCause cause) implements Event {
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
    record LeadershipRetrying(String family, QuorateException failure, Duration delay) implements Event {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /** A candidate gave up for good. */
    record LeadershipFailed(String family, QuorateException cause) implements Event {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * This instance starts a run of a scheduled job.
     *
     * @param dueAt the due time
     * @param token the fencing token of the run
     * @param late the time since the due time, by the clock of this instance; negative if its clock is behind that of the instance that found
     *     the job due
     */
    record JobStarted(String family, Instant dueAt, long token, Duration late) implements Event {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /** A run of a scheduled job is over, or due times were skipped. The instance that takes over reports the end of a lost run. */
    record JobEnded(String family, JobSnapshot.Run run) implements Event {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * A configuration became current.
     *
     * @param revision its revision
     * @param origin where the watcher read it
     */
    record ConfigAdopted(String family, long revision, ConfigSnapshot.Origin origin) implements Event {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * A configuration was refused, and the last good one stays current.
     *
     * @param revision the refused revision
     * @param kept the revision that stays current; -1 if there is none
     * @param reason everything that is wrong with it. It may repeat a value, but never a secret
     */
    record ConfigRejected(String family, long revision, long kept, String reason) implements Event {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * A circuit breaker has another state, as this instance sees it.
     *
     * @param epoch the number of the new state
     * @param reason why it changed, for people
     */
    record BreakerChanged(String family, CircuitBreaker.State from, CircuitBreaker.State to, long epoch, String reason)
            implements Event {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * The calls through a circuit breaker since the last such event. There is at most one event a second, and none without a call.
     *
     * @param succeeded calls that succeeded
     * @param failed calls that failed
     * @param slow calls that took too long; each of them succeeded or failed, too
     * @param rejected calls that were not permitted
     */
    record BreakerCalls(String family, long succeeded, long failed, long slow, long rejected) implements Event {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * An operation on the backend ended.
     *
     * @param took the time from the call to the result
     * @param failure the reason if it failed and was not cancelled
     */
    record OperationEnded(Operation operation, Duration took, Result result, Optional<QuorateException> failure)
            implements Event {}

    /**
     * The listener was too slow, and events were dropped.
     *
     * @param count the number of events since the last one that the listener received
     */
    record EventsDropped(long count) implements Event {}

    /** An operation on the backend. */
    enum Operation {
        /** Reads an entry. */
        GET,
        /** Lists the children of a key. */
        LIST,
        /** Reads all entries below a key. */
        SNAPSHOT,
        /** Changes entries. */
        COMMIT,
        /** Takes a ticket in a queue. */
        ENQUEUE,
        /** Gives a ticket back. */
        DEQUEUE
    }

    /** How an operation on the backend ended. */
    enum Result {
        /** It happened. */
        DONE,
        /** It did not happen. */
        DID_NOT_HAPPEN,
        /** It may have happened. */
        UNKNOWN,
        /** The session had ended. */
        SESSION_GONE,
        /** The caller cancelled it. */
        CANCELLED
    }
}
