package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.StorageException;

/**
 * Thrown if the log would have to remove records that a snapshot contains. Nothing was changed. No correct leader
 * requests this, so the member must halt.
 */
public final class TruncationRefusedException extends StorageException {
    private static final long serialVersionUID = 1L;

    TruncationRefusedException(long index, long floor) {
        super(
                "cannot truncate the log to record " + index + ": a snapshot contains the applied state up to record "
                        + floor
                        + ", which a quorum has committed; halt this member and look for two leaders or a foreign log",
                null);
    }
}
