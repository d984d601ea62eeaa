package io.quorate;

import io.quorate.internal.Durations;
import java.time.Duration;

/**
 * The caller's time limit has passed. The operation did not take effect, and the client removes everything that it may
 * have left in the backend.
 */
public final class TimeoutExceededException extends QuorateException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception from what was waited for, for how long, and what can be said about the reason. */
    public TimeoutExceededException(String what, Duration waited, String reason) {
        super(
                Outcome.DID_NOT_HAPPEN,
                what + " did not succeed within " + Durations.format(waited) + ": " + reason,
                null);
    }
}
