package io.quorate.embedded.internal.log;

/**
 * The size limits of the log.
 *
 * @param segmentBytes the length at which a new segment begins
 * @param preallocationBytes the step by which a segment grows; the new part is filled with zeros and forced before use
 * @param maxBodyBytes the longest content of a record. The log refuses to append a longer one, and treats one that it
 *     reads as damage.
 * @param snapshotsKept the number of verified snapshots that remain when older ones are deleted, unless the space is
 *     tight
 * @param reserveBytes the free space below which the member should stop accepting writes
 */
public record LogLimits(
        int segmentBytes, int preallocationBytes, int maxBodyBytes, int snapshotsKept, long reserveBytes) {
    /** Segments of 64 MiB that grow by 1 MiB, records of 4 MiB, three snapshots, and a reserve of 64 MiB. */
    public static final LogLimits DEFAULT = new LogLimits(64 << 20, 1 << 20, 4 << 20, 3, 64L << 20);
}
