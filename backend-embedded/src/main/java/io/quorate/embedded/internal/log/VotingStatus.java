package io.quorate.embedded.internal.log;

/** Whether a member's files allow it to vote. */
public enum VotingStatus {
    /** The files contain everything that this member has acknowledged. */
    VOTER,
    /**
     * The files may lack acknowledged records. The member does not vote until it has copied everything from a leader.
     */
    AMNESIAC,
    /**
     * An operator has saved the readable part. This is sufficient for a single member. In a cluster, it has the same
     * effect as {@link #AMNESIAC}.
     */
    SALVAGED
}
