package io.quorate.embedded.internal.transport.wire;

import static io.quorate.internal.Printable.printable;

import java.io.IOException;

/** Thrown if the other end sent an invalid frame. Nothing of it was used, and the connection will be closed. */
public final class FrameException extends IOException {

    private static final long serialVersionUID = 1L;

    public enum Reason {
        TOO_SHORT,
        /** The frame claims more bytes than are allowed here. No memory was allocated. */
        TOO_LONG,
        TLS,
        CHECKSUM,
        VERSION,
        CLUSTER,
        /** The frame does not come from the member at the other end, or comes from another run of that member. */
        SENDER,
        CONNECTION,
        UNKNOWN_TYPE,
        /** The frame's content does not match its type. */
        MALFORMED,
        MESSAGE_TOO_LONG,
        /** The frame is valid, but not expected now. */
        OUT_OF_PLACE
    }

    private final Reason reason;

    public FrameException(Reason reason, String message) {
        super(printable(reason + ": " + message));
        this.reason = reason;
    }

    FrameException(Reason reason, String message, Throwable cause) {
        super(reason + ": " + message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
