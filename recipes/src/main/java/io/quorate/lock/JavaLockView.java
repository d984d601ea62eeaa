package io.quorate.lock;

import static io.quorate.internal.Printable.printable;

import io.quorate.lease.LockLease;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a distributed lock to {@link Lock}. A local lock decides between the threads of this process and counts
 * re-entries. The first hold of a thread acquires the distributed lease, and its last {@code unlock} releases it. A
 * re-entry only checks that the lease is still held. Safe for use by many threads.
 */
final class JavaLockView implements Lock {

    private final DistributedLock lock;
    private final Ticker ticker;
    private final ReentrantLock local = new ReentrantLock(true);

    /** The lease of the thread that holds the local lock; touched by that thread only. */
    private @Nullable LockLease lease;

    JavaLockView(DistributedLock lock, Ticker ticker) {
        this.lock = lock;
        this.ticker = ticker;
    }

    @Override
    public void lock() {
        local.lock();
        enteredIfAny(() -> uninterruptibly(() -> Optional.of(lock.acquire())));
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        local.lockInterruptibly();
        enteredIfAny(() -> Optional.of(lock.acquire()));
    }

    @Override
    public boolean tryLock() {
        return local.tryLock() && enteredIfAny(() -> uninterruptibly(lock::tryAcquire));
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        long start = ticker.nanos();
        long limit = unit.toNanos(time);
        if (!local.tryLock(time, unit)) {
            return false;
        }
        Duration left = Duration.ofNanos(limit).minusNanos(ticker.nanos() - start);
        return enteredIfAny(() -> lock.tryAcquire(left));
    }

    /**
     * Releases one hold.
     *
     * @throws IllegalMonitorStateException if the calling thread does not hold it
     * @throws io.quorate.OwnershipLostException if this was the outermost hold and the lease was lost in the meantime;
     *     the hold is still released
     */
    @Override
    public void unlock() {
        LockLease current = lease;
        if (!local.isHeldByCurrentThread() || current == null) {
            throw new IllegalMonitorStateException(printable("the calling thread does not hold " + lock));
        }
        if (local.getHoldCount() > 1) {
            local.unlock();
            return;
        }
        lease = null;
        try {
            current.ensureHeld();
        } finally {
            current.close();
            local.unlock();
        }
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a distributed lock has no conditions; watch an entry instead");
    }

    @Override
    public String toString() {
        return lock + " as a java.util.concurrent lock";
    }

    /**
     * Acquires again if the thread is interrupted meanwhile. The interrupt is left to the caller, as {@link Lock}
     * requires.
     */
    private static <T> T uninterruptibly(Acquiring<T, InterruptedException> acquiring) {
        boolean interrupted = Thread.interrupted();
        try {
            while (true) {
                try {
                    return acquiring.acquire();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Takes the lease for the outermost hold; the local lock is held, and is released if there is no lease. */
    private <E extends Exception> boolean enteredIfAny(Acquiring<Optional<LockLease>, E> acquiring) throws E {
        boolean entered = false;
        try {
            LockLease current = lease;
            if (current != null) {
                current.ensureHeld();
                entered = true;
            } else {
                lease = acquiring.acquire().orElse(null);
                entered = lease != null;
            }
            return entered;
        } finally {
            if (!entered) {
                local.unlock();
            }
        }
    }

    /** An acquisition, which an interrupt may end. */
    private interface Acquiring<T, E extends Exception> {
        T acquire() throws E;
    }
}
