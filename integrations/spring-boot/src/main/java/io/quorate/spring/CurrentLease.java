package io.quorate.spring;

import io.quorate.leader.Leadership;
import io.quorate.lease.LockLease;

/**
 * Returns the leases under which the calling thread runs annotated methods. Inject this bean where a parameter for the
 * lease does not fit, as in a scheduled method or an event listener. Other threads do not inherit the leases, but
 * coroutines do. Thread-safe.
 */
public interface CurrentLease {

    /**
     * Returns whether this instance has a leadership at this moment, for display. Any thread may ask.
     *
     * @throws IllegalArgumentException if no {@link LeaderOnly} method has this name
     */
    boolean leads(String name);

    /**
     * Returns the lease of the innermost {@link Locked} method. Do not close it.
     *
     * @throws IllegalStateException if this thread runs no such method
     */
    LockLease lock();

    /**
     * Returns the term of the innermost {@link LeaderOnly} or {@link ClusterScheduled} method.
     *
     * @throws IllegalStateException if this thread runs no such method
     */
    Leadership leadership();
}
