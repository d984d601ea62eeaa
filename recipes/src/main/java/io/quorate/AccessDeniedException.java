package io.quorate;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if the backend refuses the client's credentials or does not permit an operation. The operation had no effect.
 * Correct the credentials or the permissions.
 */
public final class AccessDeniedException extends QuorateException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Its message must not contain credentials. */
    public AccessDeniedException(String message, @Nullable Throwable cause) {
        super(Outcome.DID_NOT_HAPPEN, message, cause);
    }
}
