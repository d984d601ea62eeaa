package io.quorate.lease;

import io.quorate.Guard;
import io.quorate.OwnershipLostException;
import io.quorate.Subscription;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * One grant of a lock, a permit or a leadership.
 *
 * <p>A lost lease never comes back; a new grant is a new lease with a larger token. Any thread may call the methods,
 * and none of them waits.
 *
 * <p>A loss tells the work to stop. Another client gets the lock only when that work has ended, the session is gone, or
 * an operator evicts the holder. A leader latch and a task queue hand over at once, and {@link #isHeld()} names another
 * exception.
 *
 * <p>Validity does not depend on a thread, a timer or a connection flag. {@link #isHeld()} compares the clock with a
 * <i>proven</i> deadline, which each confirmed renewal of the session extends: until then, the backend cannot have
 * granted the ownership to another client. A process that was paused for longer finds the lease lost at its first call.
 */
public interface Lease {

    /**
     * Returns the fencing token: a number that is greater than the token of every earlier holder. It stays readable
     * after the lease is lost.
     */
    long token();

    /** Returns the state, evaluated at this moment as {@link #isHeld()} does. */
    State state();

    /**
     * Returns whether the ownership is proven at this moment. Once false it stays false.
     *
     * <p>It says nothing about the next moment. Put writes that a stale holder must not make into a commit with the
     * {@link #guard()}, or into a database transaction that checks the lease or its {@link #token()}.
     *
     * <p>If a lease from {@code acquire} or {@code tryAcquire} returns false to the thread that acquired it, that
     * thread has 10 seconds to end its work. The client then releases the lock, even if the lease was not closed. No
     * other method has this effect.
     */
    boolean isHeld();

    /**
     * Checks that the ownership is proven at this moment.
     *
     * @throws OwnershipLostException if it is not
     */
    void ensureHeld();

    /**
     * Checks that the ownership is proven for at least the given time from now.
     *
     * @param atLeast not negative
     * @throws OwnershipLostException if the lease is lost, or if it is proven for a shorter time; in the latter case
     *     the lease stays held and a renewal may prove it for longer
     */
    void ensureHeld(Duration atLeast);

    /** Returns for how much longer the ownership is proven; zero if it is lost. Renewals prolong it. */
    Duration remaining();

    /**
     * Returns a guard for a commit: the commit happens only if no other client has received the ownership by then. This
     * does not depend on clocks or pauses. The guard of a lost lease still holds while that lease keeps other clients
     * out.
     */
    Guard guard();

    /**
     * Registers a callback for the loss of the lease. The callback executor runs it at most once, after the state has
     * changed, and at once if the lease is lost already. It does not run after the holder released the lease.
     *
     * @return closes to forget the callback
     */
    Subscription onLost(Consumer<LossCause> callback);

    /** The state of a lease: {@code HELD} and {@code SUSPENDED} alternate until it ends. */
    public enum State {
        /** Proven, with a live connection. */
        HELD,
        /**
         * Still proven, but without a connection. It is {@code HELD} again if the connection returns before the
         * deadline.
         */
        SUSPENDED,
        /** Released by its holder. Terminal, except that a write lease becomes {@code LOST} if its downgrade fails. */
        RELEASED,
        /** Lost; {@link Lease#onLost} reports the cause. Terminal. */
        LOST
    }

    /**
     * Decides whether a lease is held while its session has no connection and its proven deadline lies ahead.
     *
     * <p>Neither policy lasts beyond that deadline. The news that the session has expired would come too late: the
     * backend may have given the lock to another client by then.
     */
    public enum SuspensionPolicy {
        /** The lease is held until the proven deadline. It survives if the connection returns before that. */
        UNTIL_DEADLINE,
        /** The lease is lost with the connection. */
        FAIL_FAST
    }

    /** Why a lease has ended. */
    public enum LossCause {
        /** The deadline up to which the ownership was proven passed without a renewal. */
        DEADLINE_PASSED("the backend did not confirm the session in time"),
        /** The connection was lost, and the lease had the policy {@link SuspensionPolicy#FAIL_FAST}. */
        CONNECTION_LOST("the connection to the backend was lost"),
        /** The backend ended the session. */
        SESSION_EXPIRED("the session expired"),
        /** This client is closing, or has closed the session. */
        SESSION_CLOSED("the session was closed"),
        /** Another client or an operator deleted the entry that stands for the ownership. */
        ENTRY_DELETED("another client or an operator deleted its entry"),
        /** The backend refused or ended the watch on the entry. The holder would not have noticed an eviction. */
        WATCH_FAILED("the backend refused to watch its entry"),
        /** The downgrade of a write lock failed or was cancelled, so the client gave up the lock. */
        DOWNGRADE_FAILED("its downgrade failed or was cancelled"),
        /** The holder released the lease. */
        RELEASED("it was released");

        private final String description;

        LossCause(String description) {
            this.description = description;
        }

        /** Returns the cause in words, as part of a sentence. */
        public String description() {
            return description;
        }
    }
}
