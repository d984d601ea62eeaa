package io.quorate;

import java.time.Duration;

/**
 * A lock or a semaphore was not acquired in time, and the backend has confirmed that other callers hold it or wait for
 * it. The task that needed it has not begun. An outage of the backend never causes this exception.
 *
 * <p>It also passes through the tasks of outer locks, so use {@link #lockName()} to learn which lock was busy. With the
 * Spring Boot starter, an HTTP caller gets the status 409, unless the application handles the exception.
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
     * Returns the name of the lock or semaphore, which is not escaped. For a multi-lock, it returns all names, sorted
     * and separated by spaces.
     */
    public String lockName() {
        return lockName;
    }
}
