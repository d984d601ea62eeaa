package io.quorate.embedded.internal.tree.txn;

import static io.quorate.internal.Printable.printable;

/**
 * Thrown by a decoder if its input is not a valid transaction, request, snapshot or message.
 *
 * <p>A decoder throws nothing else, whatever its input, and has changed nothing.
 */
public final class MalformedDataException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message says what is wrong with the bytes. */
    public MalformedDataException(String message) {
        super(printable(message));
    }

    /** Creates an exception with the error that revealed the problem. */
    public MalformedDataException(String message, Throwable cause) {
        super(printable(message), cause);
    }
}
