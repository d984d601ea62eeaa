package io.quorate.embedded.internal.log.disk;

/** Thrown if a directory belongs to another ensemble, member, disk of a member, or program. Nothing was changed. */
public final class EnsembleMismatchException extends StorageException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message says what differs and what to do. */
    public EnsembleMismatchException(String message) {
        super(message, null);
    }
}
