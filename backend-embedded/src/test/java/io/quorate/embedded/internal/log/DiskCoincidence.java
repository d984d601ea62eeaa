package io.quorate.embedded.internal.log;

/** A combination of two events on a member's disk. Each long search for failures must have met all of them. */
public enum DiskCoincidence {
    /** Only some of the records that are appended together fit on the disk. */
    DISK_FULL_BETWEEN_APPENDS,
    /** The log is truncated on a disk without room. */
    TRUNCATION_ON_FULL_DISK,
    /** A received snapshot replaces the log on a disk without room. */
    INSTALLATION_ON_FULL_DISK,
    /** A received snapshot replaces the log while one of the member's own state is being written. */
    INSTALLATION_DURING_SNAPSHOT,
    /** The log is truncated while a snapshot is being written. */
    TRUNCATION_DURING_SNAPSHOT,
    /** The log begins a new segment while a snapshot is being written. */
    NEW_SEGMENT_DURING_SNAPSHOT,
    /** The truncation removes more records than lie between two entries of a segment's index. */
    TRUNCATION_BEYOND_AN_INDEX_ENTRY,
    /** An fsync fails before a truncation has ended. */
    FAILED_FSYNC_DURING_TRUNCATION,
    /** An fsync fails before a received snapshot is installed. */
    FAILED_FSYNC_DURING_INSTALLATION;

    /** The number of records between two entries of a segment's index. */
    public static final int INDEX_STRIDE = 64;
}
