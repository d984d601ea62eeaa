package io.quorate.lock.testing;

import io.quorate.lock.testing.LockProgram.Body;
import io.quorate.lock.testing.LockProgram.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** The fair locks of the JDK, as the control of {@link NestedLockContract}. */
@SuppressWarnings("LockNotBeforeTry") // A block holds a list of locks.
final class JdkLocks implements LockProgram.Locks {

    private final ReentrantLock a = new ReentrantLock(true);
    private final ReentrantLock b = new ReentrantLock(true);
    private final ReentrantReadWriteLock readWrite = new ReentrantReadWriteLock(true);

    @Override
    public boolean run(Target target, boolean waits, Body body) throws InterruptedException {
        // The only intended difference: the JDK lets an upgrade wait for ever.
        if (target == Target.WRITE && readWrite.getReadHoldCount() > 0 && readWrite.getWriteHoldCount() == 0) {
            throw new IllegalStateException();
        }
        List<Lock> held = new ArrayList<>();
        try {
            for (Lock lock : target == Target.BOTH ? List.of(a, b) : List.of(javaLock(target))) {
                if (!lock.tryLock(waits ? Long.MAX_VALUE : 0, TimeUnit.SECONDS)) {
                    return false;
                }
                held.add(lock);
            }
            body.run(() -> {
                readWrite.readLock().lock();
                held.set(0, readWrite.readLock()).unlock();
            });
            return true;
        } finally {
            held.forEach(Lock::unlock);
        }
    }

    @Override
    public Lock javaLock(Target target) {
        return switch (target) {
            case A -> a;
            case B -> b;
            case READ -> readWrite.readLock();
            case WRITE -> readWrite.writeLock();
            case BOTH -> throw new IllegalArgumentException("two locks have no view");
        };
    }

    int waiters() {
        return a.getQueueLength() + b.getQueueLength() + readWrite.getQueueLength();
    }
}
