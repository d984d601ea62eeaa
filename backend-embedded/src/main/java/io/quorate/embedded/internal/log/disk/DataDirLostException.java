package io.quorate.embedded.internal.log.disk;

/** Thrown if the data directory of a single member is empty, although the member has used it. Nothing was changed. */
public final class DataDirLostException extends StorageException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception for the directory of a member. */
    public DataDirLostException(String location, long nodeId) {
        super(
                "data directory " + location + " is empty, but member " + nodeId
                        + " has used it before. The data is lost, and"
                        + " no other member has a copy; restore the directory from a backup, or start with a new one",
                null);
    }
}
