package io.quorate.lock;

import static java.util.Objects.requireNonNull;

import io.quorate.TimeoutExceededException;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Contended;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.lease.LockLease;
import io.quorate.recipe.RecipeHost;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * A fair semaphore between processes: each acquisition takes as many permits as it needs.
 *
 * <p>An acquisition is one entry in the queue and one round trip, for any number of permits. It succeeds when it fits
 * into the semaphore together with everything ahead of it. No acquisition overtakes a larger one, and none holds some
 * of its permits while it waits for the others. Acquiring through this interface takes one permit; {@link #withPermits}
 * takes more.
 *
 * <p><b>The number of permits</b> comes from the code, and the backend does not keep it. Each acquisition counts with
 * the number of its own semaphore object. If objects of one name have different numbers, as two releases have during a
 * deployment, the permits in use never exceed the largest number, and the queue keeps its order.
 *
 * <p><b>An override</b> replaces the numbers of all clients, from {@link #setPermits} until {@link #clearOverride}. If
 * the number rises, waiters enter. If it falls, holders keep their permits, and no waiter enters until enough permits
 * were released.
 *
 * <p><b>A release</b> notifies the first waiter, and the waiters that watched exactly this holder. There are none if
 * the permits are released in the order of their acquisition, and otherwise fewer than there are permits. A waiter that
 * waits for more than eight holders at the same time watches the whole queue.
 *
 * <p>{@link #view()}, {@link #requestRevocation} and the methods for the override do not depend on the number of this
 * object, so a tool may pass any number. The view computes the holders from the queue. It may misplace an acquisition
 * that was granted just as the override was set. After you have cleared an override above the number in the code, it
 * lists the surplus holders as waiters.
 *
 * <p>Tokens increase in the order of the queue. They identify holders, but cannot fence them, because several hold at
 * the same time. A commit with the guard of a lease happens only while the permits of that lease are held.
 */
public interface DistributedSemaphore extends Acquirable<LockLease>, Contended {

    /**
     * Returns a builder of the semaphore of a name. All clients on the same backend and namespace share it.
     *
     * @param permits how many permits there are, unless they are {@linkplain #setPermits overridden}
     * @throws IllegalArgumentException if there are fewer than 1
     */
    static Builder builder(String name, int permits) {
        return new Builder(name, permits);
    }

    /**
     * Returns a view by which each acquisition takes the given number of permits at once.
     *
     * <p>While an override allows fewer, such an acquisition waits, and so do all behind it. They continue when the
     * override is raised or cleared, or when the acquisition times out or is cancelled.
     *
     * @param permits from 1 to the number with which this object was created, whatever the override is
     * @throws IllegalArgumentException if it is outside that range
     */
    Acquirable<LockLease> withPermits(int permits);

    /**
     * Returns the number of permits there are in all: the override, or else the number of this object.
     *
     * @throws InterruptedException if the thread is interrupted while it waits for the answer
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout of the client
     */
    int permits() throws InterruptedException;

    /** Reads the number of permits there are in all. */
    CompletableFuture<Integer> permitsAsync();

    /**
     * Returns how many permits are free, for display; the number may have changed when this returns. Waiters may be
     * ahead of a new acquisition. Never negative. It counts the holders that {@link #view()} lists.
     *
     * @throws InterruptedException if the thread is interrupted while it waits for the answer
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout of the client
     */
    int availablePermits() throws InterruptedException;

    /** Reads how many permits are free. See {@link #availablePermits()}. */
    CompletableFuture<Integer> availablePermitsAsync();

    /**
     * Overrides the number of permits for all clients. The override outlasts restarts and deployments, until
     * {@link #clearOverride} ends it. With 0 permits, acquisitions wait. Clients learn of it by a watch, so one may
     * still grant permits by the former number just after this call has returned.
     *
     * @param permits not negative
     * @throws IllegalArgumentException if it is negative
     * @throws io.quorate.OutcomeUnknownException if the session ended, or the backend did not answer within the
     *     operation timeout of the client, and it may have happened
     * @throws InterruptedException if the thread is interrupted while it waits for the answer; it may have happened
     */
    void setPermits(int permits) throws InterruptedException;

    /** Overrides the number of permits for all clients, without blocking. See {@link #setPermits}. */
    CompletableFuture<Void> setPermitsAsync(int permits);

    /**
     * Returns the number of permits that {@link #setPermits} has stored; empty if the numbers in the code count. A
     * stored value that is not a number counts as 0.
     *
     * @throws InterruptedException if the thread is interrupted while it waits for the answer
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout of the client
     */
    OptionalInt permitsOverride() throws InterruptedException;

    /** Reads the override. See {@link #permitsOverride()}. */
    CompletableFuture<OptionalInt> permitsOverrideAsync();

    /**
     * Ends the override, so that the numbers in the code count again. Errors as for {@link #setPermits}.
     *
     * @return false if there was no override
     * @throws InterruptedException if the thread is interrupted while it waits for the answer; it may have happened
     */
    boolean clearOverride() throws InterruptedException;

    /** Ends the override, without blocking. See {@link #clearOverride}. */
    CompletableFuture<Boolean> clearOverrideAsync();

    /** Builds a semaphore. Reusable, but not thread-safe. */
    final class Builder {

        private final String name;
        private final int permits;
        private SuspensionPolicy suspensionPolicy = SuspensionPolicy.UNTIL_DEADLINE;

        private Builder(String name, int permits) {
            this.name = requireNonNull(name, "name");
            if (permits < 1) {
                throw new IllegalArgumentException(
                        "a semaphore has at least 1 permit, not " + permits + "; to pause it, call setPermits(0)");
            }
            this.permits = permits;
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
            return new QueueSemaphore(host.context(), name, permits, suspensionPolicy);
        }
    }
}
