package io.quorate;

import org.jspecify.annotations.Nullable;

/**
 * A write was sent, and the client could not learn its outcome: it happened once or not at all. Read before retrying.
 */
public final class OutcomeUnknownException extends QuorateException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Its message should say what to check before a retry. */
    public OutcomeUnknownException(String message, @Nullable Throwable cause) {
        super(Outcome.UNKNOWN, message, cause);
    }
}
