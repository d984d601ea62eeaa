package io.quorate;

import java.time.Duration;

/**
 * Thrown if a lock or a semaphore is still busy when your wait time has passed. The backend has confirmed that other
 * callers hold the lock or wait for it. An outage never causes this exception. The task that needed the lock has not
 * begun.
 *
 * <p>If your task takes further locks, the exception can also come from one of those. {@link #lockName()} says which
 * lock was busy.
 *
 * <p>With the Spring Boot starter, an HTTP caller gets the status 409, unless your application handles the exception.
 */
public final class LockBusyException extends TimeoutExceededException {

    private static final long serialVersionUID = 1L;

    /** The name of the lock. */
    private final String lockName;

    /** Creates the exception for a lock and the time that the caller has waited for it. */
    public LockBusyException(String lockName, Duration waited) {
        this(lockName, "lock '" + lockName + "'", waited, "it is busy; try again later, or raise the wait time");
    }

    /**
     * Creates the exception for any kind of lock.
     *
     * @param description the lock as messages name it, such as {@code semaphore 'jobs'}
     * @param reason the holders and waiters that were ahead
     */
    @ForAuthors
    public LockBusyException(String lockName, String description, Duration waited, String reason) {
        super("acquiring " + description, waited, reason);
        this.lockName = lockName;
    }

    /**
     * Returns the name of the lock or semaphore. Unlike the exception's message, the name can contain unescaped control
     * characters. For a multi-lock, this method returns all names, sorted and separated by spaces.
     */
    public String lockName() {
        return lockName;
    }
}
