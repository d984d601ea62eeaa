package io.quorate.spi;

import io.quorate.ForAuthors;
import io.quorate.QuorateException;
import io.quorate.QuorateListener;
import io.quorate.SessionId;
import java.time.Duration;
import java.util.Optional;

/** An event of a client's session. A {@link QuorateListener} receives it. Later releases may add events. */
@ForAuthors
public sealed interface SessionEvent extends QuorateListener.Event {

    /**
     * The client's session has another state. The first event of each session is {@link SessionState#CONNECTED}, when
     * it was opened.
     *
     * @param state the new state
     */
    record Changed(SessionId session, SessionState state) implements SessionEvent {}

    /**
     * An operation on the backend ended.
     *
     * @param took the time from the call to the result
     * @param failure the reason if it failed and was not cancelled
     */
    record OperationEnded(Operation operation, Duration took, Result result, Optional<QuorateException> failure)
            implements SessionEvent {
        @Override
        public boolean isFrequent() {
            return true;
        }
    }

    /** An operation on the backend. */
    enum Operation {
        /** Reads an entry. */
        GET,
        /** Lists the children of a key. */
        LIST,
        /** Reads all entries below a key. */
        SNAPSHOT,
        /** Changes entries. */
        COMMIT,
        /** Takes a ticket in a queue. */
        ENQUEUE,
        /** Releases a ticket. */
        DEQUEUE
    }

    /** How an operation on the backend ended. */
    enum Result {
        /** The operation happened. */
        DONE,
        /** The operation did not happen. */
        DID_NOT_HAPPEN,
        /** The operation may have happened. */
        UNKNOWN,
        /** The session had ended. */
        SESSION_GONE,
        /** The caller cancelled the operation. */
        CANCELLED
    }
}
