package io.quorate.embedded.member;

import io.quorate.embedded.log.FileSizes;

/**
 * How long a member's disk took to make records durable, since the member started.
 *
 * @param forces how often it made records durable, one or many at a time
 * @param slowForces how often that took too long
 * @param lastNanos how long it took the last time
 * @param longestNanos how long it took at most
 * @param files the sizes of its files, as measured last
 */
public record DiskFigures(long forces, long slowForces, long lastNanos, long longestNanos, FileSizes files) {

    static final DiskFigures NONE = new DiskFigures(0, 0, 0, 0, FileSizes.NONE);

    DiskFigures with(long nanos, boolean slow) {
        return new DiskFigures(forces + 1, slowForces + (slow ? 1 : 0), nanos, Math.max(longestNanos, nanos), files);
    }

    DiskFigures with(FileSizes measured) {
        return new DiskFigures(forces, slowForces, lastNanos, longestNanos, measured);
    }
}
