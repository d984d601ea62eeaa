package io.quorate.embedded.internal.log.disk;

import static io.quorate.internal.Printable.printable;

import java.io.IOException;

/** Thrown if the file system, or the quota of the user, has no space for a write. */
public final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message says what did not fit. */
    public DiskFullException(String message) {
        super(printable(message));
    }

    DiskFullException(String message, IOException cause) {
        super(printable(message), cause);
    }
}
