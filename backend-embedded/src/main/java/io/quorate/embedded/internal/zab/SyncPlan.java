package io.quorate.embedded.internal.zab;

/**
 * The steps that make a follower's log equal to the leader's.
 *
 * @param after the last index that the follower keeps of its own log, or that of the snapshot. The leader sends its
 *     records after it
 */
record SyncPlan(Kind kind, long after) {

    enum Kind {
        /** The follower's log is a prefix of the leader's. */
        DIFF,
        /** The follower drops its records after the common prefix. */
        TRUNC,
        /** The leader no longer has the records that the follower lacks, and sends a snapshot. */
        SNAP,
        /** The two logs contradict each other in a way that no correct history allows. One of the disks is wrong. */
        DIVERGED
    }

    /**
     * Compares two logs by their epoch boundaries. A log begins after its <i>base</i>, up to which a snapshot replaces
     * the records. A <i>stretch</i> is the part of a log in one epoch. Stretch 0 starts at the base, and each later one
     * at the first record of its epoch. The hash of a point covers all records up to it.
     *
     * <p>One leader writes all records of an epoch, with consecutive indexes, and every log with one of them has the
     * previous ones. So two logs are equal up to the shorter end of their last common epoch. The hash at the start of
     * that epoch proves that they are equal before it. The follower checks the rest of the epoch: the last hash of its
     * log must match the first record that it receives, and there is always one.
     *
     * @param leader the leader's history, including its own NEWLEADER record
     * @param snapshot the point of the leader's last snapshot, not before the base of its log
     * @param follower the history that the follower reported
     */
    static SyncPlan between(History leader, LogPoint snapshot, History follower) {
        int mine = leader.stretches() - 1;
        int theirs = follower.stretches() - 1;
        while (mine >= 0 && theirs >= 0) {
            LogPoint a = leader.startOf(mine);
            LogPoint b = follower.startOf(theirs);
            if (a.epoch() > b.epoch()) {
                mine--;
            } else if (a.epoch() < b.epoch()) {
                theirs--;
            } else if (a.index() == b.index() ? a.hash() != b.hash() : mine > 0 && theirs > 0) {
                // The two starts of this epoch differ, and neither is a base, which may be anywhere in its epoch.
                return new SyncPlan(Kind.DIVERGED, 0);
            } else {
                long common = Math.min(leader.lastIndexOf(mine), follower.lastIndexOf(theirs));
                if (common < leader.base().index()) {
                    break;
                }
                return new SyncPlan(common == follower.end().index() ? Kind.DIFF : Kind.TRUNC, common);
            }
        }
        return new SyncPlan(Kind.SNAP, snapshot.index());
    }
}
