package io.quorate.embedded.internal.zab;

import java.util.List;

/**
 * The configuration of a {@link ZabPeer}. All times are in ticks.
 *
 * @param self the id of this member, 1 to {@value #MAX_MEMBERS}
 * @param incarnation a number that differs for each start of this member
 * @param members the ids of the members with which the ensemble began, in increasing order. They count until the log
 *     has another {@link MemberList}
 * @param heartbeatTicks the interval of a leader's heartbeats, and of repeated votes
 * @param electionTicks the time after which a follower leaves a silent leader, and a leader without a quorum steps down
 * @param syncTicks the time after which a role ends that has not reached broadcast and whose synchronization makes no
 *     progress
 * @param finalizeTicks the time that an elected candidate waits for a better one, unless all members agree; may be 0
 * @param stallTicks a leader steps down if its storage makes no progress for this time
 * @param maxUncommitted a leader refuses proposals while more records than this are uncommitted
 * @param format the newest version of the log and message formats that this member knows, see {@link MembershipState}
 * @param raisesTo the newest format that this member lets the ensemble use when it leads
 */
public record ZabConfig(
        int self,
        long incarnation,
        List<Integer> members,
        int heartbeatTicks,
        int electionTicks,
        int syncTicks,
        int finalizeTicks,
        int stallTicks,
        int maxUncommitted,
        int format,
        int raisesTo) {

    /** The largest id, and the largest number of members. */
    public static final int MAX_MEMBERS = 63;

    /**
     * The most members that count in quorums. More would only make commits slower, and observers serve any number of
     * sessions.
     */
    public static final int MAX_VOTERS = 7;

    /** The format with which each ensemble begins. A member refuses files with a lower number. */
    public static final int OLDEST_FORMAT = 6;

    /** The newest format that this release knows. The package comment says how to add one. */
    public static final int NEWEST_FORMAT = OLDEST_FORMAT;

    /** Returns the default times, for a tick of a tenth of the election timeout. */
    public static ZabConfig of(int self, long incarnation, List<Integer> members, int raisesTo) {
        return new ZabConfig(self, incarnation, members, 3, 10, 40, 1, 100, 65_536, NEWEST_FORMAT, raisesTo);
    }
}
