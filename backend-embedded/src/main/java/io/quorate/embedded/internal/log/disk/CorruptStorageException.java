package io.quorate.embedded.internal.log.disk;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if durable bytes have changed: the medium lost or altered them. The member has served none of them.
 *
 * <p>A member of a cluster sets its files aside and copies everything from the others. A single member refuses to
 * start, because only its operator can decide to give up the damaged data.
 */
public final class CorruptStorageException extends StorageException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception that names the damage.
     *
     * @param offset the offset in the file where the damage begins
     * @param index the index of the first lost record, or of the snapshot
     */
    public CorruptStorageException(String file, long offset, long index, String reason) {
        this(message(file, offset, index, reason), null);
    }

    private CorruptStorageException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    private static String message(String file, long offset, long index, String reason) {
        return "corrupt storage: " + file + " at byte " + offset + ", record " + index + ": " + reason;
    }

    /**
     * Returns whether a file could not be opened for a reason that says nothing about its content: the process may lack
     * the permission or a file descriptor.
     */
    public static boolean isNotOpened(IOException e) {
        if (!(e instanceof FileSystemException refusal) || e instanceof NoSuchFileException) {
            return false;
        }
        String reason = String.valueOf(refusal.getReason());
        return !reason.contains("Input/output error") && !reason.contains("needs cleaning");
    }

    /** Creates the exception for a file that the disk fails to read. */
    public static CorruptStorageException unreadable(String file, long offset, long index, Throwable cause) {
        return new CorruptStorageException(
                message(file, offset, index, "cannot be read: " + cause.getMessage()), cause);
    }

    /** Returns the same exception with advice for the operator of a single member. */
    public CorruptStorageException withAdvice(String advice) {
        return new CorruptStorageException(getMessage() + ". " + advice, this);
    }
}
