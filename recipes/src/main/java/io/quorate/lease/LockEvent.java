package io.quorate.lease;

import io.quorate.Incubating;
import io.quorate.QuorateListener;
import io.quorate.internal.Printable;
import io.quorate.lease.Lease.LossCause;
import java.time.Duration;

/** An event of a lock or a semaphore. A {@link QuorateListener} receives it. Later releases may add events. */
@Incubating
public sealed interface LockEvent extends QuorateListener.Event {

    /** Returns the {@linkplain QuorateListener.Event#familyOf family} of the name. */
    String family();

    @Override
    default boolean isFrequent() {
        return true;
    }

    /**
     * The client holds a lock, or permits of a semaphore.
     *
     * @param token the fencing token of the lease
     * @param waited the time since the call
     * @param waiters the number of other contenders in the queue that this client knows of: its own ones, and those
     *     ahead of them
     */
    record Acquired(String family, long token, Duration waited, int waiters) implements LockEvent {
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
    record NotAcquired(String family, Duration waited) implements LockEvent {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * The holder released a lock.
     *
     * @param held the time since the grant
     */
    record Released(String family, long token, Duration held) implements LockEvent {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * The client lost a lock that it had not released.
     *
     * @param held the time since the grant
     */
    record Lost(String family, long token, Duration held, LossCause cause) implements LockEvent {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * A caller still waits for a lock. The client reports this every ten seconds while it has a session.
     *
     * @param waited the time since the call
     */
    record Waiting(String family, Duration waited) implements LockEvent {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }
}
