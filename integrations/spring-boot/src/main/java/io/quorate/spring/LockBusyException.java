package io.quorate.spring;

import io.quorate.QuorateException;
import io.quorate.internal.Durations;
import java.time.Duration;

/**
 * A {@link Locked} method did not run, because other callers held its lock for the whole wait time. Spring MVC and
 * WebFlux answer with the status 409, unless the application handles the exception.
 */
@Conflict
public final class LockBusyException extends QuorateException {

    private static final long serialVersionUID = 1L;

    /** The name of the lock. */
    private final String lockName;

    /** Creates the exception for a lock and the time that the caller has waited for it. */
    public LockBusyException(String lockName, Duration waited) {
        super(
                Outcome.DID_NOT_HAPPEN,
                "lock '" + lockName + "' was not free within " + Durations.format(waited)
                        + "; try again later, or raise the waitTime",
                null);
        this.lockName = lockName;
    }

    /** Returns the name of the lock, with the values of its expressions. It is not escaped. */
    public String lockName() {
        return lockName;
    }
}
