/**
 * Locks, read-write locks and semaphores that work across all instances of your application. Start with
 * {@link io.quorate.lock.DistributedLock}.
 *
 * <p>A {@linkplain io.quorate.lease.LockLease lease} represents your hold on a lock. Send the lease's fencing token or
 * guard with your writes. Your database or the backend can then refuse a late write from a former holder.
 *
 * <p>{@code run}, {@code tryRun}, {@code call} and {@code asJavaLock} hold a lock for the calling thread. They are
 * re-entrant for locks, but not for semaphores. A lease from {@code acquire} belongs to no thread: one thread can
 * acquire it, and another thread can release it.
 */
@NullMarked
package io.quorate.lock;

import org.jspecify.annotations.NullMarked;
