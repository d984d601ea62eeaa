package io.quorate.shedlock;

import static java.util.Objects.requireNonNull;

import io.quorate.InvalidKeyException;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.lease.ForwardingLease;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.lease.WaitQueue;
import io.quorate.lock.DistributedLock;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spi.Ticker;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * Stores ShedLock's locks in Quorate. Declare one instance as your application's {@code LockProvider}:
 *
 * <pre>
 * &#64;Bean
 * LockProvider lockProvider(Quorate quorate) {
 *     return new QuorateLockProvider(quorate);
 * }
 * </pre>
 *
 * <p>The ShedLock lock {@code report} becomes the Quorate lock {@code shedlock:report}. If a process dies during a
 * task, the lock becomes free as soon as the session of that process expires, even before {@code lockAtMostFor} has
 * passed.
 *
 * <p>After {@code lockAtMostFor}, the lock is released even if the task is still running. No instance can run the task
 * again until {@code lockAtLeastFor} has passed, even if the process that ran the task has ended. Quorate measures that
 * time with the backend's clock, so the clocks of your instances may differ.
 *
 * <p>This class is thread-safe. It does not close the client.
 */
public final class QuorateLockProvider implements ExtensibleLockProvider {

    private static final String PREFIX = "shedlock:";

    private final Quorate quorate;
    private final Map<String, Lease> leases = new ConcurrentHashMap<>();

    /** Creates a provider whose locks belong to the session of a client. */
    public QuorateLockProvider(Quorate quorate) {
        this.quorate = requireNonNull(quorate, "quorate");
    }

    /**
     * Acquires the lock if it is free and the previous run's {@code lockAtLeastFor} has passed. Does not wait for other
     * holders.
     *
     * @return the lock, or empty if the task must not run
     * @throws LockException if the backend fails or does not answer within the operation timeout of the client, or if
     *     the thread is interrupted. The task must not run. A failure of the backend is the exception's cause
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        try {
            return acquire(configuration);
        } catch (InterruptedException e) {
            throw interrupted(e);
        } catch (QuorateException e) {
            throw failed(e);
        }
    }

    /**
     * Returns the lease of the running task. The <i>lease</i> represents the task's hold on the lock. Send the lease's
     * fencing token or guard with your writes, so that the data store can refuse a write from a task that has lost the
     * lock.
     *
     * <p>Call this method at the beginning of the task. After {@code lockAtMostFor} has passed, this method may return
     * the lease of another thread that has since taken the same lock.
     *
     * @param lockName the name of the lock, as {@code @SchedulerLock} states it
     * @return the lease, or empty if no task of this provider runs under the lock
     */
    public Optional<Lease> lease(String lockName) {
        return Optional.ofNullable(leases.get(lockName));
    }

    private Optional<SimpleLock> acquire(LockConfiguration configuration) throws InterruptedException {
        DistributedLock lock = quorate.lock(PREFIX + configuration.getName());
        // ShedLock decides when the lock ends, whatever transaction the task has.
        Optional<LockLease> lease = ((WaitQueue) lock).ignoringTransactions().tryAcquire();
        if (lease.isEmpty()) {
            return Optional.empty();
        }
        Optional<SimpleLock> task = Optional.empty();
        try {
            task = begin(configuration, lock, lease.get());
            return task;
        } finally {
            if (task.isEmpty()) {
                lease.get().close();
            }
        }
    }

    /**
     * Returns the lock of a new task. Empty if {@code lockAtLeastFor} of the last task is not over, or if the lease is
     * lost.
     */
    private Optional<SimpleLock> begin(LockConfiguration configuration, DistributedLock lock, LockLease lease)
            throws InterruptedException {
        Ticker ticker = quorate.context().ticker();
        String stored = reservationName(lock.name());
        Reservation reservation = new Reservation(quorate, stored, lock, lease, ticker);
        Duration atLeast = configuration.getLockAtLeastFor();
        if (!(atLeast.isZero() && AbsentReservations.of(quorate).isAbsent(stored, lease))
                && !reservation.begin(atLeast)) {
            return Optional.empty();
        }
        String name = configuration.getName();
        Lease ofTask = new TaskLease(lock.toString(), lease);
        leases.put(name, ofTask);
        return Optional.of(
                new TaskLock(configuration, quorate, lease, reservation, ticker, () -> leases.remove(name, ofTask)));
    }

    /** A lock can have any name, but an atomic value cannot. */
    private String reservationName(String lockName) {
        try {
            RecipeKeys.ofQueue(quorate, RecipeRoots.LOCKS, lockName);
            return lockName;
        } catch (InvalidKeyException e) {
            String escaped = RecipeKeys.ofAnyName(quorate.context(), RecipeRoots.LOCKS, lockName)
                    .name();
            return "shedlock-" + UUID.nameUUIDFromBytes(escaped.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Returns the exception that ShedLock's own providers throw if their store fails. */
    static LockException failed(QuorateException e) {
        return new LockException("the backend of the lock has failed: " + e.getMessage(), e);
    }

    static LockException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new LockException("interrupted while the backend was asked for the lock", e);
    }

    /** The lease as a task sees it. ShedLock always unlocks, so a false {@code isHeld()} must not release the lock. */
    private static final class TaskLease extends ForwardingLease {
        TaskLease(String description, Lease lease) {
            super(description, lease);
        }

        @Override
        public boolean isHeld() {
            return !remaining().isZero();
        }
    }
}
