package io.quorate.embedded.internal.log.disk;

import org.jspecify.annotations.Nullable;

/** Thrown if there is no space for a write. Nothing was written, and the storage remains usable. */
public final class StorageFullException extends StorageException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with the failure of the disk, if there is one. */
    public StorageFullException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
