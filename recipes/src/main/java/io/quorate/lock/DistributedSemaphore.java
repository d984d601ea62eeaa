package io.quorate.lock;

import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.TimeoutExceededException;
import io.quorate.Watcher;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Contended;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.lease.LockLease;
import io.quorate.lease.QueueView;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.RecipeHost;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * A fair semaphore between processes: each acquisition takes as many permits as it needs.
 *
 * <p>An acquisition is one entry in the queue and one round trip, for any number of permits. It succeeds when it fits
 * into the semaphore together with everything ahead of it. No acquisition overtakes a larger one, and none holds some
 * of its permits while it waits for the others. Acquiring through this interface takes one permit; {@link #withPermits}
 * takes more.
 *
 * <p><b>The number of permits</b> is stored in the backend and can change while the semaphore is in use. If it rises,
 * waiters enter. If it falls, holders keep their permits, and no waiter enters until enough permits were released. An
 * acquisition of more permits than the semaphore has would block everything behind it. It fails with
 * {@link io.quorate.TooLargeException}, either at once or when the number falls.
 *
 * <p><b>A release</b> notifies the first waiter, and the waiters that watched exactly this holder. There are none if
 * the permits are released in the order of their acquisition, and otherwise fewer than there are permits. A waiter that
 * waits for more than eight holders at the same time watches the whole queue.
 *
 * <p>{@link #view()} distinguishes holders from waiters by the present number of permits. After the number has fallen,
 * it may list holders as waiters for a while.
 *
 * <p>Tokens increase in the order of the queue. They identify holders, but cannot fence them, because several hold at
 * the same time. A commit with the guard of a lease happens only while the permits of that lease are held.
 */
public interface DistributedSemaphore extends Acquirable<LockLease>, Contended {

    /** The key above the queues of all semaphores. */
    @ForAuthors
    Key ROOT = Key.of("/semaphores/queues");

    /** The key above the numbers of permits of all semaphores. */
    @ForAuthors
    Key PERMITS_ROOT = Key.of("/semaphores/permits");

    /** Returns a builder of the semaphore of a name. All clients on the same backend and namespace share it. */
    static Builder builder(String name) {
        return new Builder(name);
    }

    /** Watches the holders and waiters of all semaphores, by their names. For tools. */
    @ForAuthors
    static Watcher<SortedMap<String, QueueView>> watchAll(RecipeHost host) {
        return WaitQueue.watchAll(host, ROOT, PERMITS_ROOT, new SemaphoreRule("semaphore"));
    }

    /**
     * Returns a view by which each acquisition takes the given number of permits at once.
     *
     * @param permits at least 1
     * @throws IllegalArgumentException if it is less
     */
    Acquirable<LockLease> withPermits(int permits);

    /**
     * Returns the number of permits there are in all. As long as none is stored, it is the
     * {@linkplain Builder#initialPermits initial number} of this very object, and others may see another one.
     *
     * @throws InterruptedException if the thread is interrupted while it waits for the answer
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout of the client
     * @throws IllegalStateException if the stored value is not a number; {@link #setPermits} replaces it
     */
    int permits() throws InterruptedException;

    /** Reads the number of permits there are in all. */
    CompletableFuture<Integer> permitsAsync();

    /**
     * Returns how many permits are free, for display; the number may have changed when this returns. Waiters may be
     * ahead of a new acquisition. Never negative. After the number of permits has fallen, some holders may not be
     * counted.
     *
     * @throws InterruptedException if the thread is interrupted while it waits for the answer
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout of the client
     */
    int availablePermits() throws InterruptedException;

    /** Reads how many permits are free. See {@link #availablePermits()}. */
    CompletableFuture<Integer> availablePermitsAsync();

    /**
     * Sets the number of permits for all clients.
     *
     * @param permits not negative
     * @throws IllegalArgumentException if it is negative
     * @throws io.quorate.OutcomeUnknownException if the session ended, or the backend did not answer within the
     *     operation timeout of the client, and it may have happened
     * @throws InterruptedException if the thread is interrupted while it waits for the answer; it may have happened
     */
    void setPermits(int permits) throws InterruptedException;

    /** Sets the number of permits for all clients, without blocking. See {@link #setPermits}. */
    CompletableFuture<Void> setPermitsAsync(int permits);

    /**
     * Sets the number of permits for all clients if it has the expected value. Errors as for {@link #setPermits}.
     *
     * @return whether the number had the expected value and was set
     * @throws InterruptedException if the thread is interrupted while it waits for the answer
     */
    boolean compareAndSetPermits(int expected, int permits) throws InterruptedException;

    /** Sets the number of permits if it has the expected value, without blocking. See {@link #compareAndSetPermits}. */
    CompletableFuture<Boolean> compareAndSetPermitsAsync(int expected, int permits);

    /** Builds a semaphore. Reusable, but not thread-safe. */
    final class Builder {

        private final String name;
        private int initialPermits = 1;
        private SuspensionPolicy suspensionPolicy = SuspensionPolicy.UNTIL_DEADLINE;

        private Builder(String name) {
            this.name = requireNonNull(name, "name");
        }

        /**
         * Sets the number of permits until {@link DistributedSemaphore#setPermits} changes it. The default is 1. The
         * first client that acquires stores it in the backend, and later values are ignored.
         *
         * @throws IllegalArgumentException if it is negative
         */
        public Builder initialPermits(int value) {
            QueueSemaphore.refuseNegative(value);
            this.initialPermits = value;
            return this;
        }

        /**
         * Sets what a lease does while its session has no connection. By default it is held until its proven deadline.
         */
        public Builder suspensionPolicy(SuspensionPolicy value) {
            this.suspensionPolicy = requireNonNull(value, "suspensionPolicy");
            return this;
        }

        /**
         * Returns the semaphore. Sends no request.
         *
         * @throws io.quorate.InvalidKeyException if the name is empty
         * @throws io.quorate.SessionClosedException if the client is closed
         */
        public DistributedSemaphore build(RecipeHost host) {
            return new QueueSemaphore(host.context(), name, initialPermits, suspensionPolicy);
        }
    }
}
