package io.quorate.lease;

import io.quorate.Guard;
import io.quorate.OwnershipLostException;
import io.quorate.Subscription;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Your hold on a lock, on the permits of a semaphore, or on a leadership. In this interface, "lock" stands for all
 * three.
 *
 * <p>A distributed lock can be lost while your code runs, for example in a long network outage. Ask the lease whether
 * you still have the lock:
 *
 * <pre>{@code
 * try (LockLease lease = quorate.lock("orders/42").acquire()) {
 *     for (String item : items) {
 *         lease.ensureHeld(); // throws OwnershipLostException if the lock is lost
 *         pack(item);
 *     }
 * }
 * }</pre>
 *
 * <p><b>The deadline.</b> Each lease has a <i>deadline</i>, before which the backend cannot expire your session and
 * give the lock to another client. Each time the backend confirms a renewal of the session, the deadline moves forward.
 * {@link #isHeld()} compares the clock with this deadline, and does not depend on a background thread or timer. So a
 * process that was paused past the deadline finds the lease lost at its first check.
 *
 * <p><b>Losing the lease.</b> If the lease is lost, stop your work. A lost lease stays lost. If you acquire the lock
 * again, you get a new lease with a greater {@linkplain #token() token}.
 *
 * <p>Losing the lease does not by itself free the lock, because your work may still be running. Other clients keep
 * waiting until your task ends or you close the lease. They can get the lock earlier if your session ends, or if an
 * operator <i>evicts</i> you, which means taking the lock away by force.
 *
 * <p>In two cases, your client does not wait for your work to end. First, leader latches and task queues release a lost
 * lease immediately. Second, if a thread got its lease from {@code acquire} and sees {@link #isHeld()} return false,
 * the client releases the lock 10 seconds later.
 *
 * <p>Any thread can call the methods of this interface, and none of them waits.
 */
public interface Lease {

    /**
     * Returns the fencing token: a number that is greater than the token of every earlier holder. Send the token with
     * your writes, so that your database can refuse a late write from an earlier holder. You can still read the token
     * after the lease is lost.
     */
    long token();

    /** Returns the state of the lease at this moment. Like {@link #isHeld()}, this method checks the deadline. */
    State state();

    /**
     * Returns whether you still hold the lock at this moment. Once the result is false, it stays false.
     *
     * <p>You can lose the lock right after this check. If a late write would do harm, put the write into a commit with
     * the {@link #guard()}, or into a database transaction that checks the lease or its {@link #token()}.
     *
     * <p>For a lease from {@code acquire} or {@code tryAcquire}, this method has a side effect. If it returns false on
     * the thread that acquired the lease, that thread has 10 seconds to end its work. The client then releases the
     * lock, even if you have not closed the lease. Without this rule, {@code if (lease.isHeld()) lease.close()} would
     * leave the lock taken. Other checks, such as {@link #ensureHeld()}, do not start these 10 seconds.
     */
    boolean isHeld();

    /**
     * Checks that you still hold the lock at this moment.
     *
     * @throws OwnershipLostException if the lease is lost or was released
     */
    void ensureHeld();

    /**
     * Checks that you still hold the lock, and that the lease's deadline is at least the given time away. Call this
     * method before a step that you cannot stop halfway.
     *
     * @param atLeast the time that you need; not negative
     * @throws OwnershipLostException if the lease is lost, or if less time {@linkplain #remaining() remains}. In the
     *     second case, you still hold the lock, and the check may succeed after the next renewal
     */
    void ensureHeld(Duration atLeast);

    /**
     * Returns the time until the lease's deadline, or zero if the lease is lost. Each renewal of the session extends
     * the deadline.
     */
    Duration remaining();

    /**
     * Returns a condition that you can add to a {@link io.quorate.Commit}. The backend then applies the commit only if
     * the lock has not passed to another client. This check does not depend on clocks, and it is safe even if your
     * process pauses.
     *
     * <p>Such a commit can succeed even after your client has reported the lease as lost, but only while the backend
     * still lists you as the holder. That is safe, because the lock has not passed to another client yet.
     */
    Guard guard();

    /**
     * Registers a callback that runs if the lease is lost. The client's callback executor runs the callback at most
     * once, after the lease's state has changed. If the lease is already lost, the callback runs at once. It does not
     * run after you have released the lease.
     *
     * @return a subscription; close it to remove the callback
     */
    Subscription onLost(Consumer<LossCause> callback);

    /** The state of a lease. A lease can alternate between {@code HELD} and {@code SUSPENDED} until it ends. */
    public enum State {
        /** The lease is held, and the client is connected. */
        HELD,
        /**
         * The lease is still held, but the client has no connection. The state changes back to {@code HELD} if the
         * connection returns before the lease's deadline.
         */
        SUSPENDED,
        /**
         * The holder has released the lease. This state is final, except that a write lease becomes {@code LOST} if its
         * downgrade fails.
         */
        RELEASED,
        /** The lease is lost, and {@link Lease#onLost} reports the cause. This state is final. */
        LOST
    }

    /**
     * Decides whether a lease stays held while the client has no connection to the backend.
     *
     * <p>With either policy, the lease is lost at its {@linkplain Lease#remaining() deadline} at the latest. The client
     * does not wait to hear that its session has expired, because another client may already have the lock by then.
     */
    public enum SuspensionPolicy {
        /** The lease stays held until its deadline, and survives if the connection returns before then. */
        UNTIL_DEADLINE,
        /** The lease is lost as soon as the client loses its connection. */
        FAIL_FAST
    }

    /** Why a lease has ended. */
    public enum LossCause {
        /** The backend did not confirm a renewal of the session before the lease's deadline. */
        DEADLINE_PASSED("the backend did not confirm the session in time"),
        /** The connection was lost, and the lease had the policy {@link SuspensionPolicy#FAIL_FAST}. */
        CONNECTION_LOST("the connection to the backend was lost"),
        /** The backend ended the session. */
        SESSION_EXPIRED("the session expired"),
        /** This client is closing, or has closed the session. */
        SESSION_CLOSED("the session was closed"),
        /** Another client or an operator deleted the holder's entry in the backend. */
        ENTRY_DELETED("another client or an operator deleted its entry"),
        /**
         * The backend refused to report changes of the holder's entry, or stopped reporting them. The client gave up
         * the lease, because it would no longer notice if an operator took the lock away.
         */
        WATCH_FAILED("the backend refused to watch its entry"),
        /** The downgrade of a write lock failed or was cancelled, so the client gave up the lock. */
        DOWNGRADE_FAILED("its downgrade failed or was cancelled"),
        /** The holder released the lease. */
        RELEASED("it was released");

        private final String description;

        LossCause(String description) {
            this.description = description;
        }

        /** Returns a phrase that you can use in a message, such as "the session expired". */
        public String description() {
            return description;
        }
    }
}
