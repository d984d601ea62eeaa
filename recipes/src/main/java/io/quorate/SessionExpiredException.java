package io.quorate;

/**
 * Thrown if the backend has ended the client's session. The locks and entries that the session owned are gone. A
 * {@link Quorate} client opens a new session for its next operation.
 */
public final class SessionExpiredException extends QuorateException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception for a session. */
    public SessionExpiredException(SessionId session) {
        super(
                Outcome.GONE,
                "session " + session + " has expired and everything it owned was removed; open a new session",
                null);
    }
}
