/**
 * Ties the transactions of a thread to its leases. Internal.
 *
 * <p>{@code Transactions} is the entry point, and {@code OpenTransactions} records the transactions of each thread.
 * {@code KeptLocks} lets them keep the locks that are taken inside them. {@code CommitCheck} refuses a commit after a
 * lease has ended, and lets the package {@code fence} protect it. {@code EarlierReads} refuses a snapshot from before
 * the lock.
 */
@NullMarked
package io.quorate.spring.internal.transactions;

import org.jspecify.annotations.NullMarked;
