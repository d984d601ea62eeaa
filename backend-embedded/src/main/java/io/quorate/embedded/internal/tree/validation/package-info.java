/**
 * Turns requests into transactions on the leader. Confined to the member's thread.
 *
 * <p>Only the {@link io.quorate.embedded.internal.tree.validation.Validator} is used from outside. It builds each
 * transaction as a {@code Draft} on the {@code PendingState} state, which is the applied state with the proposals that
 * are not committed yet. {@code Growth}, {@code Reserve} and {@code CleanupAllowance} keep enough room that a client
 * can always empty a full state.
 */
@NullMarked
package io.quorate.embedded.internal.tree.validation;

import org.jspecify.annotations.NullMarked;
