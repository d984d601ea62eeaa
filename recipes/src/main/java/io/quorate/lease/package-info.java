/**
 * Leases, which represent a client's hold on a lock, on permits or on a leadership.
 *
 * <p>For locks and semaphores, the methods of {@link io.quorate.lease.Acquirable} give you a
 * {@link io.quorate.lease.Lease}. While the lease's {@code isHeld()} returns true, no other client holds a conflicting
 * lease. This assumes that clocks run at most 0.1 % too fast or too slow, and that no operator takes the lock away by
 * force.
 *
 * <p><i>Fencing</i> means refusing the writes of a former holder. It protects your data even if a clock is wrong or a
 * process pauses. For data in the backend, add the lease's {@linkplain io.quorate.lease.Lease#guard() guard} to your
 * commit. For other data, send the lease's {@linkplain io.quorate.lease.Lease#token() token} with each write. An
 * earlier holder has a smaller token, so your database can store the highest token and refuse smaller ones.
 *
 * <p>A {@link io.quorate.lease.WaitQueue} grants the leases of all recipes. You need it only to write a recipe of your
 * own.
 */
@NullMarked
package io.quorate.lease;

import org.jspecify.annotations.NullMarked;
