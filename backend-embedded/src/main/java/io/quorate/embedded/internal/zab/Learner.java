package io.quorate.embedded.internal.zab;

/**
 * A leader's record of one follower, which ZooKeeper calls a learner: how far it has come in joining, and what it has
 * acknowledged.
 *
 * <p>The ZAB paper has one set Q of followers. In fact there are four, one for each stage, and each contains the next
 * one.
 */
final class Learner {

    enum Stage {
        /** The follower sent FOLLOWERINFO ({@code cepochRecv}). */
        CONNECTED,
        /** The follower sent ACKEPOCH ({@code ackeRecv}). */
        EPOCH_ACKED,
        /** The leader sent it the synchronization stream, and sends it every proposal since. */
        SYNCHRONIZING,
        /**
         * The follower acknowledged the stream ({@code ackldRecv}). Once the epoch is established, it gets UPTODATE,
         * commits and rounds.
         */
        ACTIVE
    }

    /** The follower's position in the member list. */
    final int member;

    final Message.FollowerInfo info;
    Stage stage = Stage.CONNECTED;
    boolean voter;
    boolean countedForEpoch;
    History history = History.EMPTY;

    /** The last index that it acknowledged. */
    long acknowledged;

    /** The last index that the leader acknowledged to it. */
    long leaderAcknowledged;

    /** The last quorum round that it answered. */
    long heardRound;

    /** The index of the record that admits its disk; 0 if the leader has not proposed one on this connection. */
    long admission;

    boolean admissionSent;

    Learner(int member, Message.FollowerInfo info) {
        this.member = member;
        this.info = info;
        this.voter = info.voter();
    }

    boolean isActive() {
        return stage == Stage.ACTIVE;
    }

    /**
     * Returns whether the follower has committed an index by itself, because both it and the leader have acknowledged
     * it.
     */
    boolean hasCommitted(long index) {
        return Math.min(acknowledged, leaderAcknowledged) >= index;
    }
}
