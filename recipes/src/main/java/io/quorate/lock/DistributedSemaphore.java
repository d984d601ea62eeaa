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
 * A semaphore that limits how many callers work at the same time, across all instances of your application.
 *
 * <pre>{@code
 * DistributedSemaphore exports = quorate.semaphore("exports", 4);
 * exports.run(lease -> exportOrders()); // takes one permit
 * exports.withPermits(3).run(lease -> exportEverything());
 * }</pre>
 *
 * <p>The semaphore is fair. A caller gets its permits when there are enough for it and for all callers ahead of it in
 * the queue. So a small request never overtakes a large one. A caller gets all its permits at once, and holds none of
 * them while it waits. The semaphore is not re-entrant: a nested call takes further permits.
 *
 * <p><b>The limit.</b> Your code sets the <i>limit</i>, the total number of permits, and the backend does not store it.
 * Each caller applies the limit of its own semaphore object. During a deployment, two versions of your application may
 * use different limits for the same name. The permits in use then never exceed the larger limit, and the queue keeps
 * its order.
 *
 * <p><b>Changing the limit at runtime.</b> {@link #setPermits} stores an <i>override</i>, which replaces the limit of
 * all clients until you call {@link #clearOverride}. If the limit rises, waiters get the new permits. If the limit
 * falls, holders keep their permits, and waiters wait until enough permits have been released.
 *
 * <p><b>Fencing.</b> The {@linkplain LockLease#token() tokens} of the leases increase in the order of the queue and
 * identify the holders. You cannot use them to refuse late writes, because several callers hold permits at the same
 * time. A commit with the {@linkplain LockLease#guard() guard} of a lease succeeds only while the permits of that lease
 * are held.
 *
 * <p><b>Cost.</b> An acquisition takes one entry in the queue and one round trip, for any number of permits. If holders
 * release their permits in the order in which they got them, a release notifies only the first waiter. A release in
 * another order can notify several waiters, because each waiter watches the callers that block it. The number of these
 * extra notifications is less than the semaphore's limit. However, if more than eight holders block a waiter, that
 * waiter is notified of every change in the queue.
 *
 * <p><b>Monitoring.</b> An administration tool need not know your application's limit, and can create the semaphore
 * with any limit. That number does not affect {@link #view()}, {@link #requestRevocation}, or the methods that set,
 * read and clear the override.
 *
 * <p>{@code view()} computes the holders from the queue, and can be wrong in two cases. First, it may misreport a
 * caller that got its permits at the moment when an override was set. Second, after you clear an override, callers may
 * still hold more permits than the original limit allows. {@code view()} then lists the extra holders as waiters.
 */
public interface DistributedSemaphore extends Acquirable<LockLease>, Contended {

    /**
     * Returns a builder for the semaphore of the given name. All clients that use the same name, backend and namespace
     * share the semaphore.
     *
     * @param permits the total number of permits, unless {@link #setPermits} overrides it
     * @throws IllegalArgumentException if {@code permits} is less than 1
     */
    static Builder builder(String name, int permits) {
        return new Builder(name, permits);
    }

    /**
     * Returns a view of this semaphore in which each acquisition takes the given number of permits at once.
     *
     * <p>If an {@linkplain #setPermits override} lowers the limit below that number, the acquisition waits and blocks
     * all callers behind it. The queue moves again when the override is raised or cleared, or when the acquisition
     * times out or is cancelled.
     *
     * @param permits from 1 to the limit with which you created this semaphore, regardless of any override
     * @throws IllegalArgumentException if {@code permits} is outside that range
     */
    Acquirable<LockLease> withPermits(int permits);

    /**
     * Returns the total number of permits. This is the {@linkplain #setPermits override} if one is set, and otherwise
     * the limit with which you created this semaphore.
     *
     * @throws InterruptedException if the thread is interrupted while it waits for the answer
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout of the client
     */
    int permits() throws InterruptedException;

    /** Reads the total number of permits as {@link #permits()} does, without blocking. */
    CompletableFuture<Integer> permitsAsync();

    /**
     * Returns the number of free permits: the total, minus the permits of the holders that {@link #view()} lists. The
     * result is never negative. Use it only for display: the number can change at any time, and waiters may get the
     * free permits before you.
     *
     * @throws InterruptedException if the thread is interrupted while it waits for the answer
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout of the client
     */
    int availablePermits() throws InterruptedException;

    /** Reads the number of free permits as {@link #availablePermits()} does, without blocking. */
    CompletableFuture<Integer> availablePermitsAsync();

    /**
     * Overrides the total number of permits for all clients. The override survives restarts and deployments, until you
     * call {@link #clearOverride}. With 0 permits, all new callers wait.
     *
     * <p>The backend notifies the clients asynchronously. So a client may still apply the old limit just after this
     * call has returned.
     *
     * @param permits the new limit; not negative
     * @throws IllegalArgumentException if {@code permits} is negative
     * @throws io.quorate.OutcomeUnknownException if the session ended, or the backend did not answer within the
     *     client's operation timeout; the override may have been stored
     * @throws InterruptedException if the thread is interrupted while it waits; the override may have been stored
     */
    void setPermits(int permits) throws InterruptedException;

    /** Overrides the number of permits for all clients, without blocking. See {@link #setPermits}. */
    CompletableFuture<Void> setPermitsAsync(int permits);

    /**
     * Returns the number of permits that {@link #setPermits} has stored, or empty if there is no override. If the
     * backend contains an override that is not a valid number, Quorate treats it as 0 permits.
     *
     * @throws InterruptedException if the thread is interrupted while it waits for the answer
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout of the client
     */
    OptionalInt permitsOverride() throws InterruptedException;

    /** Reads the override as {@link #permitsOverride()} does, without blocking. */
    CompletableFuture<OptionalInt> permitsOverrideAsync();

    /**
     * Removes the override, so that each client applies the limit from its own code again. This method can fail in the
     * same ways as {@link #setPermits}.
     *
     * @return false if there was no override
     * @throws InterruptedException if the thread is interrupted while it waits; the override may have been removed
     */
    boolean clearOverride() throws InterruptedException;

    /** Removes the override as {@link #clearOverride} does, without blocking. */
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
         * Sets whether a lease stays held while the client has no connection. The default is
         * {@link SuspensionPolicy#UNTIL_DEADLINE}, with which a lease survives a short outage.
         */
        public Builder suspensionPolicy(SuspensionPolicy value) {
            this.suspensionPolicy = requireNonNull(value, "suspensionPolicy");
            return this;
        }

        /**
         * Returns the semaphore for the given client, without contacting the backend.
         *
         * @throws io.quorate.InvalidKeyException if the name is empty
         * @throws io.quorate.SessionClosedException if the client is closed
         */
        public DistributedSemaphore build(RecipeHost host) {
            return new QueueSemaphore(host.context(), name, permits, suspensionPolicy);
        }
    }
}
