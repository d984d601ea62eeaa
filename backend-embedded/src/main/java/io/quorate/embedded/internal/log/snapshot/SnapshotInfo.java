package io.quorate.embedded.internal.log.snapshot;

import io.quorate.embedded.internal.zab.LogPoint;

/**
 * Identifies the applied state after one record, without its content.
 *
 * @param point the point of the last applied record
 * @param stateDigest the digest that the state machine computed
 */
public record SnapshotInfo(LogPoint point, long stateDigest) {

    /** Checks that the history is not empty. */
    public SnapshotInfo {
        if (point.index() < 1) {
            throw new IllegalArgumentException("a snapshot contains at least record 1");
        }
    }

    /** Returns the index of the last applied record. */
    public long lastIndex() {
        return point.index();
    }
}
