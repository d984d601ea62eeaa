package io.quorate.embedded.internal.zab;

import java.util.ArrayDeque;

/**
 * The rounds of heartbeats by which a leader proves that it still leads, so that a read cannot miss a write.
 *
 * <p>Another leader is established only with a quorum that has accepted its epoch, and members that have done so no
 * longer answer this leader. If a quorum answers a round that began after a read, there was no other leader at that
 * time. So this leader knew all records that may have been committed.
 */
final class QuorumRounds {

    private final ZabPeer peer;
    private final Learners learners;
    private final ArrayDeque<Read> reads = new ArrayDeque<>();

    private long round;

    /** A request that waits for a round, with the read index at the time of the request. */
    private record Read(long ticket, long round, long index) {}

    QuorumRounds(ZabPeer peer, Learners learners) {
        this.peer = peer;
        this.learners = learners;
    }

    /** Returns the last round that has begun, or 0. */
    long current() {
        return round;
    }

    /** Requests a round that begins after now. All requests of a step share one round. */
    void request(long ticket, long readIndex) {
        reads.add(new Read(ticket, round + 1, readIndex));
    }

    /** Begins the next round if a read waits for it. Returns whether it did; then the caller notifies the learners. */
    boolean begin() {
        boolean wanted = !reads.isEmpty() && reads.getLast().round() > round;
        round += wanted ? 1 : 0;
        return wanted;
    }

    /** Confirms the reads whose round a quorum has answered. */
    void confirm() {
        while (!reads.isEmpty()
                && reads.element().round() <= round
                && learners.haveAnswered(reads.element().round())) {
            Read read = reads.remove();
            peer.out().roundConfirmed(read.ticket(), read.index());
        }
    }
}
