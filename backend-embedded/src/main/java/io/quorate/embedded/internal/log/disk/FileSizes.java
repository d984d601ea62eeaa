package io.quorate.embedded.internal.log.disk;

/**
 * The sizes of the files in a member's directory.
 *
 * @param logBytes the segments of the log, including their preallocated space
 * @param otherBytes the snapshots and all other files
 */
public record FileSizes(long logBytes, long otherBytes) {

    /** The sizes of an empty directory. */
    public static final FileSizes NONE = new FileSizes(0, 0);

    FileSizes plus(String name, long bytes) {
        return Names.isSegment(name)
                ? new FileSizes(logBytes + bytes, otherBytes)
                : new FileSizes(logBytes, otherBytes + bytes);
    }
}
