package io.quorate.spring.integration;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/** Counts the holds of a lock for its registry. */
final class RegisteredLock implements Lock {

    private final Lock lock;
    private final Map<Lock, Integer> holds;

    RegisteredLock(Lock lock, Map<Lock, Integer> holds) {
        this.lock = lock;
        this.holds = holds;
    }

    @Override
    public void lock() {
        lock.lock();
        counted(true);
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        lock.lockInterruptibly();
        counted(true);
    }

    @Override
    public boolean tryLock() {
        return counted(lock.tryLock());
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return counted(lock.tryLock(time, unit));
    }

    private boolean counted(boolean acquired) {
        if (acquired) {
            holds.merge(this, 1, Integer::sum);
        }
        return acquired;
    }

    /** A lock that was lost is released as well. */
    @Override
    public void unlock() {
        boolean isOwner = true;
        try {
            lock.unlock();
        } catch (IllegalMonitorStateException e) {
            isOwner = false;
            throw e;
        } finally {
            if (isOwner) {
                holds.computeIfPresent(this, (self, count) -> count == 1 ? null : count - 1);
            }
        }
    }

    @Override
    public Condition newCondition() {
        return lock.newCondition();
    }

    @Override
    public String toString() {
        return lock.toString();
    }
}
