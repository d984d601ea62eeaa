package io.quorate.embedded.internal.zab;

import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The followers of a leader, each as a {@link Learner}, for {@link Leading}. This class sends messages to them, and
 * decides whether a quorum has acknowledged a record or answered a heartbeat. A {@code member} is a position: the
 * member's id minus one.
 *
 * <p>The leader is not a learner. It counts in each quorum, because only a member that counts can lead. A learner is
 * <i>active</i> once it has acknowledged the leader's whole history. It counts only if it is active, the member list
 * names it as a voter, and its {@code voter} flag is set. That flag is false from the loss of its disk until the leader
 * has admitted the new one. Confined to the thread that steps the peer.
 */
final class Learners {

    private final ZabPeer peer;
    private final @Nullable Learner[] byPosition = new Learner[ZabPeer.POSITIONS];

    /** The learners without gaps. A change replaces the array, so a loop over it may remove learners. */
    private Learner[] all = {};

    Learners(ZabPeer peer) {
        this.peer = peer;
    }

    @Nullable
    Learner at(int member) {
        return byPosition[member];
    }

    /** Returns all learners in the order of the member list. Do not modify the array. */
    Learner[] all() {
        return all;
    }

    Learner add(int member, Message.FollowerInfo info) {
        Learner learner = new Learner(member, info);
        set(member, learner);
        return learner;
    }

    void remove(int member) {
        set(member, null);
    }

    private void set(int member, @Nullable Learner learner) {
        byPosition[member] = learner;
        all = Arrays.stream(byPosition).filter(Objects::nonNull).toArray(Learner[]::new);
    }

    /** Sends a message to each learner that has reached a stage. */
    void send(Learner.Stage reached, Message m) {
        for (Learner learner : all) {
            if (learner.stage.compareTo(reached) >= 0) {
                peer.send(learner.member, m);
            }
        }
    }

    /** Sends a commit to the active learners that do not know it yet. */
    void sendCommit(Message.Commit commit) {
        for (Learner learner : all) {
            if (learner.isActive() && !learner.hasCommitted(commit.index())) {
                peer.send(learner.member, commit);
            }
        }
    }

    /**
     * Sends the leader's acknowledgement to each learner that forms a quorum with it. Such a learner commits the record
     * as soon as its own copy is durable, without a commit message. Returns whether there is one.
     */
    boolean sendAck(Message.Ack ack) {
        boolean sent = false;
        for (Learner learner : all) {
            if (peer.quorum().isReachedBy(2) && isActiveVoter(learner, peer.quorum())) {
                learner.leaderAcknowledged = ack.index();
                peer.send(learner.member, ack);
                sent = true;
            }
        }
        return sent;
    }

    // Quorums.

    /**
     * Returns the last index on the disks of a quorum. A learner counts only when it is active: its first
     * acknowledgement covers the NEWLEADER record, so copies of older records alone never count.
     *
     * @param ownDurable the last index on the leader's disk
     */
    long durableAtQuorum(long ownDurable) {
        long agreed = isAtQuorum(ownDurable, ownDurable) ? ownDurable : 0;
        for (Learner learner : all) {
            // Skip observers first: there may be dozens, and the leader does this for each of their acknowledgements.
            if (learner.acknowledged > agreed
                    && isActiveVoter(learner, peer.quorum())
                    && isAtQuorum(learner.acknowledged, ownDurable)) {
                agreed = learner.acknowledged;
            }
        }
        return agreed;
    }

    private boolean isAtQuorum(long index, long ownDurable) {
        int copies = ownDurable >= index ? 1 : 0;
        for (Learner learner : all) {
            copies += isActiveVoter(learner, peer.quorum()) && learner.acknowledged >= index ? 1 : 0;
        }
        return peer.quorum().isReachedBy(copies);
    }

    /** Returns whether a quorum has answered a round of heartbeats, or a later one. */
    boolean haveAnswered(long round) {
        int answers = 1;
        for (Learner learner : all) {
            answers += isActiveVoter(learner, peer.quorum()) && learner.heardRound >= round ? 1 : 0;
        }
        return peer.quorum().isReachedBy(answers);
    }

    /** Returns whether a quorum follows, not counting the members whose ids (not positions) are given. */
    boolean areQuorum(Quorum quorum, Set<Integer> without) {
        int voters = without.contains(peer.config.self()) ? 0 : 1;
        for (Learner learner : all) {
            voters += isActiveVoter(learner, quorum) && !without.contains(ZabPeer.idOf(learner.member)) ? 1 : 0;
        }
        return quorum.isReachedBy(voters);
    }

    /** Returns whether the members that follow or are joining can form a quorum. */
    boolean mayBecomeQuorum() {
        int voters = 1;
        for (Learner learner : all) {
            voters += learner.voter && peer.quorum().includes(learner.member) ? 1 : 0;
        }
        return peer.quorum().isReachedBy(voters);
    }

    private static boolean isActiveVoter(Learner learner, Quorum quorum) {
        return learner.isActive() && learner.voter && quorum.includes(learner.member);
    }
}
