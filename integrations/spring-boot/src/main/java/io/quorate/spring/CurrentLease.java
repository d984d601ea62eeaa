package io.quorate.spring;

import io.quorate.leader.Leadership;
import io.quorate.lease.LockLease;

/**
 * Gives a {@link Locked}, {@link LeaderOnly} or {@link ClusterScheduled} method access to its lease. The <i>lease</i>
 * represents the method's hold on the lock or the leadership. Inject this bean if the method cannot take the lease as a
 * parameter, as in a scheduled method or an event listener.
 *
 * <pre>
 * &#64;Locked("invoices")
 * void createInvoice() {
 *     saveInvoice(currentLease.lock().token());
 * }
 * </pre>
 *
 * <p>The leases belong to the calling thread. Other threads do not inherit them, but Kotlin coroutines do. This bean is
 * thread-safe.
 */
public interface CurrentLease {

    /**
     * Returns whether this instance is currently the leader of the named election. Use the result only for display,
     * because the leader can change right after the call. Any thread may call this method.
     *
     * @throws IllegalArgumentException if no {@link LeaderOnly} annotation has this name
     */
    boolean leads(String name);

    /**
     * Returns the lease of the innermost {@link Locked} method that this thread is running. Do not close the lease,
     * because Quorate releases the lock for you.
     *
     * @throws IllegalStateException if this thread runs no such method
     */
    LockLease lock();

    /**
     * Returns the leadership of the innermost {@link LeaderOnly} or {@link ClusterScheduled} method that this thread is
     * running.
     *
     * @throws IllegalStateException if this thread runs no such method
     */
    Leadership leadership();
}
