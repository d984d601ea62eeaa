package io.quorate.embedded.internal.zab;

/**
 * The newest epoch that a member accepted, and the leader that proposed it. The member takes part in no older epoch,
 * and counts for no other leader in this one.
 *
 * @param epoch the accepted epoch, 0 before the first one
 * @param leader the member that proposed it
 * @param incarnation identifies that leader's run; it differs after each restart
 * @param voter whether this member counts in quorums. A member that lost its disk does not, until it is admitted again.
 */
public record EpochPromise(long epoch, int leader, long incarnation, boolean voter) {

    /** The promise of a new member. */
    public static final EpochPromise NONE = new EpochPromise(0, 0, 0, true);

    /** Returns whether the member made this promise to the given incarnation of a leader. */
    public boolean wasMadeTo(int member, long memberIncarnation) {
        return leader == member && incarnation == memberIncarnation;
    }
}
