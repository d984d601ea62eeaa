package io.quorate.spring.internal.transactions;

import java.util.function.Predicate;

/** Remembers for one call which JPA objects its thread had loaded before it got the lock. Confined to that thread. */
public interface LoadHistory {

    /**
     * Returns a test of whether the thread had loaded an entity or a collection before it got the lease. The call that
     * has acquired the lease records all that it tests, for later calls that share the lease.
     */
    Predicate<Object> readBeforeLock();

    /** Notes that the thread has refreshed an entity under all its leases. */
    void readAgain(Object entity);
}
