package io.quorate;

import io.quorate.internal.Durations;
import java.time.Duration;

/**
 * The caller's time limit has passed. The operation did not take effect, and the client removes everything that it may
 * have left in the backend.
 *
 * <p>After a wait for a lock, for permits or for a task, the cause is a {@link BackendUnavailableException} if the
 * backend did not answer. A busy lock or semaphore throws the subclass {@link LockBusyException}. If a wait for a task
 * ends without a cause, the backend has confirmed that there is no task.
 */
public sealed class TimeoutExceededException extends QuorateException permits LockBusyException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception from what was waited for, for how long, and what can be said about the reason. */
    public TimeoutExceededException(String what, Duration waited, String reason) {
        super(
                Outcome.DID_NOT_HAPPEN,
                what + " did not succeed within " + Durations.format(waited) + ": " + reason,
                null);
    }

    /** Creates the exception for a wait that ends without an answer from the backend. */
    public TimeoutExceededException(String what, Duration waited, BackendUnavailableException cause) {
        super(
                Outcome.DID_NOT_HAPPEN,
                what + " did not succeed within " + Durations.format(waited) + ": " + cause.getMessage(),
                cause);
    }
}
