package io.quorate;

import io.quorate.internal.Durations;
import java.time.Duration;

/**
 * Thrown if an operation does not succeed within its time limit. The operation did not take effect, and the client
 * removes anything that the attempt left in the backend.
 *
 * <p>If you waited for a lock, for permits or for a task from a task queue, the exception shows why you timed out:
 *
 * <ul>
 *   <li>If the lock or semaphore was busy, the exception is a {@link LockBusyException}.
 *   <li>If the backend did not answer, {@link #getCause()} returns a {@link BackendUnavailableException}.
 *   <li>If the backend confirmed that the task queue has no task for you, the exception has no cause.
 * </ul>
 */
public sealed class TimeoutExceededException extends QuorateException permits LockBusyException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception from a description of the operation, the time that it waited, and the reason. */
    public TimeoutExceededException(String what, Duration waited, String reason) {
        super(
                Outcome.DID_NOT_HAPPEN,
                what + " did not succeed within " + Durations.format(waited) + ": " + reason,
                null);
    }

    /** Creates the exception for an operation that timed out because the backend did not answer. */
    public TimeoutExceededException(String what, Duration waited, BackendUnavailableException cause) {
        super(
                Outcome.DID_NOT_HAPPEN,
                what + " did not succeed within " + Durations.format(waited) + ": " + cause.getMessage(),
                cause);
    }
}
