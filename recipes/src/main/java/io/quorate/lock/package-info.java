/**
 * Locks that are held across processes.
 *
 * <p>Every {@link io.quorate.lease.LockLease lease} has a fencing token and a guard. A lease from {@code acquire}
 * belongs to no thread: one thread may acquire it, and another one may release it. {@code run}, {@code call} and
 * {@code asJavaLock} hold a lock for their thread, and are re-entrant.
 */
@NullMarked
package io.quorate.lock;

import org.jspecify.annotations.NullMarked;
