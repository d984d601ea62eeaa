package io.quorate;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if the client has sent a write, but could not find out whether it succeeded. The write happened either once or
 * not at all. Before you retry, read the data to find out whether the write happened.
 */
public final class OutcomeUnknownException extends QuorateException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Its message should say what to check before a retry. */
    public OutcomeUnknownException(String message, @Nullable Throwable cause) {
        super(Outcome.UNKNOWN, message, cause);
    }
}
