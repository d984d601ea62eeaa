package io.quorate.embedded.internal.log.disk;

import io.quorate.embedded.internal.log.MemberStorage;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a write or an fsync has failed (FATAL_STORAGE). The storage refuses all later calls. The state of the
 * records since the last successful sync is unknown until {@link MemberStorage#open} has recovered them from disk.
 */
public final class StorageFailedException extends StorageException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with the failure of the disk, if there is one. */
    public StorageFailedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
