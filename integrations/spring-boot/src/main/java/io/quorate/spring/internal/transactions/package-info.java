/**
 * Ties the transactions of a thread to its leases. Internal.
 *
 * <p>{@code Transactions} is the entry point. It delays a release until the caller's transaction has ended, and checks
 * the leases before each commit, on PostgreSQL with {@code AutomaticFence}. {@code EarlierReads} refuses a snapshot
 * from before the lock, {@code KeptLocks} holds the locks that the application takes inside a transaction, and
 * {@code StaleEntityWarning} names the entities that may be stale.
 */
@NullMarked
package io.quorate.spring.internal.transactions;

import org.jspecify.annotations.NullMarked;
