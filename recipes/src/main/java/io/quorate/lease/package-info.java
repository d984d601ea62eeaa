/**
 * Leases with a deadline and a fencing token, which locks and leader elections share.
 *
 * <p>A {@link io.quorate.lease.Lease} is one grant, with one fencing token. While {@code isHeld()} is true and clocks
 * run within 0.1 % of true time, no other client holds what it grants. Even if clocks and pauses break that, a stale
 * holder's token is smaller than its successor's: a {@linkplain io.quorate.lease.Lease#guard() guarded commit} refuses
 * the stale holder for data that is kept in the backend, and a resource outside does so if it stores the highest token.
 *
 * <p>A {@link io.quorate.lease.WaitQueue} grants the leases of all recipes. You need it only to write a recipe of your
 * own.
 */
@NullMarked
package io.quorate.lease;

import org.jspecify.annotations.NullMarked;
