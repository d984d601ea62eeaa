package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.log.disk.FileSizes;

/**
 * How long a member's disk took to make records durable, since the member started.
 *
 * @param forces the number of fsyncs, each for one or many records
 * @param slowForces how often that took too long
 * @param lastNanos how long it took the last time
 * @param longestNanos how long it took at most
 * @param files the sizes of its files, as measured last
 */
public record DiskMetrics(long forces, long slowForces, long lastNanos, long longestNanos, FileSizes files) {

    static final DiskMetrics NONE = new DiskMetrics(0, 0, 0, 0, FileSizes.NONE);

    DiskMetrics with(long nanos, boolean slow) {
        return new DiskMetrics(forces + 1, slowForces + (slow ? 1 : 0), nanos, Math.max(longestNanos, nanos), files);
    }

    DiskMetrics with(FileSizes measured) {
        return new DiskMetrics(forces, slowForces, lastNanos, longestNanos, measured);
    }
}
