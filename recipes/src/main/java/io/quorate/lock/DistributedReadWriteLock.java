package io.quorate.lock;

import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.Guard;
import io.quorate.TimeoutExceededException;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Contended;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.lease.LockLease;
import io.quorate.recipe.RecipeHost;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReadWriteLock;

/**
 * A lock that either many readers or one writer can hold, across all instances of your application.
 *
 * <pre>{@code
 * DistributedReadWriteLock lock = quorate.readWriteLock("catalog");
 * lock.readLock().run(lease -> exportCatalog());
 * lock.writeLock().run(lease -> rebuildCatalog());
 * }</pre>
 *
 * <p>The lock is fair, so neither readers nor writers can starve. They wait in one queue: a reader waits for the
 * writers ahead of it, and a writer waits for all callers ahead of it.
 *
 * <p><b>Nested calls.</b> {@code run}, {@code tryRun} and {@code call} are re-entrant, and a thread that holds the
 * write lock can also take the read lock. A writer can {@linkplain WriteLease#downgrade() downgrade} to a reader. A
 * reader cannot upgrade to a writer, because two readers that tried would wait for each other. Instead, release the
 * read lock, acquire the write lock, and read your data again.
 *
 * <p><b>Tokens.</b> Each lease has its own {@linkplain LockLease#token() fencing token}, and tokens increase in the
 * order of the queue. So a writer's token is greater than the tokens of all earlier readers and writers. Among readers
 * that hold the lock together, the order of the tokens has no meaning.
 *
 * <p><b>Guards.</b> A commit with the {@linkplain LockLease#guard() guard} of a write lease succeeds only while you
 * hold the write lock. A commit with the guard of a read lease succeeds only while you hold the read lock. So if the
 * commit succeeds, no writer has changed the data that you read. Other readers can commit at the same time.
 *
 * <p>Acquiring a free lock takes one round trip to the backend. A release notifies only the waiters that it unblocks.
 * This lock is independent of a {@linkplain io.quorate.Quorate#lock(String) plain lock} with the same name.
 */
public interface DistributedReadWriteLock extends Contended {

    /**
     * Returns a builder for the read-write lock of the given name. All clients that use the same name, backend and
     * namespace share the lock.
     */
    static Builder builder(String name) {
        return new Builder(name);
    }

    /** Returns the read lock, which excludes writers but not other readers. */
    Acquirable<LockLease> readLock();

    /** Returns the write lock, which excludes readers and other writers. */
    Acquirable<WriteLease> writeLock();

    /**
     * Returns this lock as a {@link ReadWriteLock}. Its read lock and its write lock behave as
     * {@link DistributedLock#asJavaLock()} describes, so {@code unlock} throws if the lock was lost.
     *
     * <p>To downgrade, take the read lock and then release the write lock. A reader cannot upgrade. If a reader asks
     * for the write lock, {@code tryLock} returns false, and {@code lock} throws {@link IllegalStateException} instead
     * of waiting for ever.
     */
    ReadWriteLock asJavaReadWriteLock();

    /**
     * Your hold on the write lock. You can turn it into a read lease atomically, so that no other writer gets the lock
     * in between.
     */
    interface WriteLease extends LockLease {

        /**
         * Returns a condition that lets a commit succeed only while you hold the write lock. After a downgrade, a
         * commit with this guard fails, even if you still hold the read lease.
         */
        @Override
        Guard guard();

        /**
         * Turns your write lock into a read lock atomically, so that no other writer gets the lock in between. Finish
         * writing first, because this write lease ends as soon as the call begins. After the downgrade, waiting readers
         * share the lock with you, unless a writer is ahead of them in the queue.
         *
         * <p>The returned read lease has the same fencing token as this lease, so every later writer has a greater
         * token.
         *
         * <p>If your thread has taken the write lock more than once, for example in nested calls of {@code run}, this
         * method downgrades only this lease. Other readers cannot get the lock while an outer call still holds the
         * write lock.
         *
         * <p>If the downgrade fails, the client gives up the lock. This lease is then lost. If you got the lease from
         * {@code run} or {@code call}, that method throws an {@link io.quorate.OwnershipLostException}.
         *
         * @return the read lease, which you must close
         * @throws io.quorate.OwnershipLostException if this lease is lost
         * @throws InterruptedException if the thread is interrupted while it waits
         * @throws TimeoutExceededException if the backend did not answer within the operation timeout of the client
         */
        LockLease downgrade() throws InterruptedException;

        /**
         * Turns this lease into one for reading, without blocking. The future completes on the callback executor of the
         * client; if it fails, or is completed by other means, the lock is lost. See {@link #downgrade()}.
         */
        @ForAuthors
        CompletableFuture<LockLease> downgradeAsync();
    }

    /** Builds a read-write lock. Reusable, but not thread-safe. */
    final class Builder {

        private final String name;
        private SuspensionPolicy suspensionPolicy = SuspensionPolicy.UNTIL_DEADLINE;

        private Builder(String name) {
            this.name = requireNonNull(name, "name");
        }

        /**
         * Sets whether a lease stays held while the client has no connection. The default is
         * {@link SuspensionPolicy#UNTIL_DEADLINE}, with which a lease survives a short outage.
         */
        public Builder suspensionPolicy(SuspensionPolicy value) {
            this.suspensionPolicy = requireNonNull(value, "suspensionPolicy");
            return this;
        }

        /**
         * Returns the lock for the given client, without acquiring it or contacting the backend.
         *
         * @throws io.quorate.InvalidKeyException if the name is empty
         * @throws io.quorate.SessionClosedException if the client is closed
         */
        public DistributedReadWriteLock build(RecipeHost host) {
            return new QueueReadWriteLock(host.context(), name, suspensionPolicy);
        }
    }
}
