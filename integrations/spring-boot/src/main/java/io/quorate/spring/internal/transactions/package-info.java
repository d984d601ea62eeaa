/**
 * Ties the transactions of a thread to its leases. Internal.
 *
 * <p>{@code Transactions} is the entry point. It delays a release until the caller's transaction has ended, and checks
 * the leases before each commit, on PostgreSQL with {@code AutomaticFence}. {@code EarlierReads} and
 * {@code EntityGuard} refuse a method that acts on data from before its lock.
 */
@NullMarked
package io.quorate.spring.internal.transactions;

import org.jspecify.annotations.NullMarked;
