package io.quorate.embedded.internal.log.disk;

/** Thrown if other users could redirect or write to the data directory. Nothing was changed. */
public final class UnsafeDataDirException extends StorageException {
    private static final long serialVersionUID = 1L;

    UnsafeDataDirException(String location, String why) {
        super("data directory " + location + " " + why, null);
    }
}
