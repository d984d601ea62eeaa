/**
 * Requests and transactions, as immutable values.
 *
 * <p>A member sends a {@link io.quorate.embedded.internal.tree.txn.Request} to its leader. The leader turns it into a
 * {@link io.quorate.embedded.internal.tree.txn.Txn}, which has the changes of nodes and the
 * {@link io.quorate.embedded.internal.tree.txn.Result} for the client. The other types are their parts, and the limits
 * that the leader enforces.
 */
@NullMarked
package io.quorate.embedded.internal.tree.txn;

import org.jspecify.annotations.NullMarked;
