package io.quorate.embedded.internal.zab;

/**
 * A summary of what a member's disk would hold after a power failure. The storage reports it to {@link ZabPeer} at the
 * beginning of each role.
 *
 * @param promise the accepted epoch
 * @param history where the log and each of its epochs begin, and where it ends
 * @param snapshot the point of the last snapshot, or the genesis; not before the base of the log
 * @param disk the number of the disk. A member gets a new number with a new disk, and when its disk has lost its
 *     content.
 * @param membership the members and their admitted disks according to the snapshot and the whole log after it
 */
public record DurableState(
        EpochPromise promise, History history, LogPoint snapshot, long disk, MembershipState membership) {

    /** Checks that the log continues the snapshot. */
    public DurableState {
        if (snapshot.index() < history.base().index()
                || snapshot.index() > history.end().index()) {
            throw new IllegalArgumentException("snapshot at " + snapshot + " is outside the log, which begins after "
                    + history.base() + " and ends at " + history.end());
        }
    }
}
