package io.quorate.spring.internal.transactions;

import io.quorate.Quorate;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Contended;
import io.quorate.lease.LockLease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Lock;

/** The blocking ways to take an exclusive lock in the application's own code. */
enum LockForm {
    RUN,
    CALL,
    TRY_RUN,
    ACQUIRE,
    TRY_ACQUIRE,
    JAVA_LOCK,
    MULTI_RUN,
    MULTI_ACQUIRE,
    WRITE_RUN,
    WRITE_ACQUIRE,
    WRITE_JAVA_LOCK;

    private static final Duration LONG = Duration.ofMinutes(1);

    /** Returns the queue in which this form waits. */
    Contended queue(Quorate quorate, String name) {
        return name().startsWith("WRITE") ? quorate.readWriteLock(name) : quorate.lock(name);
    }

    void around(Quorate quorate, String name, Runnable work) {
        try {
            switch (this) {
                case RUN -> run(quorate.lock(name), work);
                case CALL ->
                    quorate.lock(name).call(lease -> {
                        work.run();
                        return true;
                    });
                case TRY_RUN -> quorate.lock(name).tryRun(LONG, lease -> work.run());
                case ACQUIRE -> closing(quorate.lock(name).acquire(), work);
                case TRY_ACQUIRE -> closing(quorate.lock(name).tryAcquire(LONG).orElseThrow(), work);
                case JAVA_LOCK -> locking(quorate.lock(name).asJavaLock(), work);
                case MULTI_RUN -> run(quorate.multiLock(List.of("a/" + name, name)), work);
                case MULTI_ACQUIRE ->
                    closing(quorate.multiLock(List.of("a/" + name, name)).acquire(), work);
                case WRITE_RUN -> run(quorate.readWriteLock(name).writeLock(), work);
                case WRITE_ACQUIRE ->
                    closing(quorate.readWriteLock(name).writeLock().acquire(), work);
                case WRITE_JAVA_LOCK ->
                    locking(quorate.readWriteLock(name).asJavaReadWriteLock().writeLock(), work);
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void run(Acquirable<?> lock, Runnable work) throws InterruptedException {
        lock.run(lease -> work.run());
    }

    private static void closing(LockLease lease, Runnable work) {
        try (lease) {
            work.run();
        }
    }

    private static void locking(Lock lock, Runnable work) {
        lock.lock();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }
}
