package io.quorate.embedded.internal.log.disk;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if an intact file has a format or record that this release does not know. Nothing was changed.
 *
 * <p>This is not damage: removing unknown records would lose acknowledged data.
 */
public final class UnknownFormatException extends StorageException {
    private static final long serialVersionUID = 1L;

    private UnknownFormatException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Returns an exception that names a newer format or record, such as "format 7 of meta-a". */
    public static UnknownFormatException newer(String what) {
        return new UnknownFormatException(
                "a newer release of Quorate has written " + what
                        + ", which this release cannot read. Nothing was changed; start the newer release again",
                null);
    }

    /** Returns an exception that names an older format. */
    static UnknownFormatException older(String what) {
        return new UnknownFormatException(
                what + " is older than the oldest format that this release can read. Nothing was changed; keep this"
                        + " directory, and restore a backup into a cluster with empty directories",
                null);
    }

    /** Returns the same exception with the directory in its message. */
    public UnknownFormatException in(String location) {
        return new UnknownFormatException("data directory " + location + ": " + getMessage(), this);
    }
}
