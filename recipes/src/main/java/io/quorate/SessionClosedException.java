package io.quorate;

import org.jspecify.annotations.Nullable;

/** The session was closed by this client; nothing that it owned exists any more. */
public final class SessionClosedException extends QuorateException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception with a message of its own, for a client that is closed as a whole. */
    public SessionClosedException(String message) {
        this(message, null);
    }

    /** Creates the exception with a message of its own, for a client whose backend refuses to open a session. */
    public SessionClosedException(String message, @Nullable Throwable cause) {
        super(Outcome.GONE, message, cause);
    }

    /** Creates the exception for a session. */
    public SessionClosedException(SessionId session) {
        super(Outcome.GONE, "session " + session + " is closed; open a new session", null);
    }
}
