package io.quorate.embedded.internal.zab;

/**
 * A vote of fast leader election: a candidate, and the last record of its durable log.
 *
 * @param member the candidate
 */
public record Vote(long epoch, long index, int member) {

    /** Returns whether this vote is better: the more recent log wins, then the larger member id. */
    boolean isBetterThan(Vote other) {
        if (epoch != other.epoch) {
            return epoch > other.epoch;
        }
        return index != other.index ? index > other.index : member > other.member;
    }

    boolean hasSameLogAs(Vote other) {
        return epoch == other.epoch && index == other.index;
    }

    @Override
    public String toString() {
        return member + "@(" + epoch + "," + index + ")";
    }
}
