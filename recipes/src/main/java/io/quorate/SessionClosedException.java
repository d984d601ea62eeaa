package io.quorate;

import org.jspecify.annotations.Nullable;

/** Thrown if you use a client or a session that has been closed. The session's locks and other entries are gone. */
public final class SessionClosedException extends QuorateException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception for a closed client, with the given message. */
    public SessionClosedException(String message) {
        this(message, null);
    }

    /** Creates the exception for a client whose backend refuses to open a session, with the given message and cause. */
    public SessionClosedException(String message, @Nullable Throwable cause) {
        super(Outcome.GONE, message, cause);
    }

    /** Creates the exception for a session. */
    public SessionClosedException(SessionId session) {
        super(Outcome.GONE, "session " + session + " is closed; open a new session", null);
    }
}
