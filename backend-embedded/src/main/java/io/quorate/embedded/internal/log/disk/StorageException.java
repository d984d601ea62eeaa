package io.quorate.embedded.internal.log.disk;

import static io.quorate.internal.Printable.printable;

import org.jspecify.annotations.Nullable;

/** A failure of the storage. Each subclass says what it means for the caller. */
public abstract class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception, and escapes foreign text in its message. */
    public StorageException(String message, @Nullable Throwable cause) {
        super(printable(message), cause);
    }
}
