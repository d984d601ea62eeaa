package io.quorate.embedded.internal.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks fast leader election as described by Medeiros, "ZooKeeper's atomic broadcast protocol: Theory and practice"
 * (2012), section 3.2 and algorithm 4, and the changes of this implementation.
 */
class FastLeaderElectionPaperTest {

    private static final LogPoint EMPTY = LogPoint.GENESIS;

    /** "Votes are ordered: the largest zxid, then the largest id"; the epoch comes first in a zxid. */
    @Test
    void votesAreOrderedByEpochThenIndexThenMember() {
        assertThat(new Vote(2, 1, 1).isBetterThan(new Vote(1, 9, 9))).isTrue();
        assertThat(new Vote(1, 9, 1).isBetterThan(new Vote(1, 8, 9))).isTrue();
        assertThat(new Vote(1, 9, 2).isBetterThan(new Vote(1, 9, 1))).isTrue();
        assertThat(new Vote(1, 9, 2).isBetterThan(new Vote(1, 9, 2))).isFalse();
    }

    /** "If n.round > P.round, then P.round := n.round." */
    @Test
    void higherRoundIsAdopted() {
        Bench bench = new Bench(1, Bench.BLANK).connect(2).clear();
        bench.receive(2, Bench.looking(7, 2, EMPTY, 0, false));
        assertThat(bench.effects.sent(Message.Notification.class))
                .allMatch(n -> n.round() == 7)
                .isNotEmpty();
    }

    /** "Else if n.round < P.round and the sender is in election: send own vote to it", which is ignored otherwise. */
    @Test
    void lowerRoundIsAnsweredWithOwnVote() {
        Bench bench = new Bench(1, Bench.BLANK).connect(2);
        bench.receive(2, Bench.looking(7, 2, EMPTY, 0b001, false)).clear();
        bench.receive(2, Bench.looking(3, 2, EMPTY, 0b001, false));
        assertThat(bench.effects.sent(Message.Notification.class)).hasSize(1).allMatch(n -> n.round() == 7);
    }

    /** "If the received vote is better: P.vote := n.vote; send it to all." */
    @Test
    void betterCandidateGetsTheVote() {
        Bench bench = new Bench(1, Bench.BLANK).connect(2).connect(3).clear();
        bench.receive(3, Bench.looking(1, 3, EMPTY, 0b011, true));
        assertThat(bench.effects.sent(Message.Notification.class))
                .hasSize(2)
                .allMatch(n -> n.vote().equals(new Vote(0, 0, 3)));
    }

    /** "A quorum for the vote: wait for a better one for a while, then decide." */
    @Test
    void quorumWaitsBrieflyForABetterVote() {
        Bench bench = new Bench(1, Bench.BLANK).connect(3);
        bench.receive(3, Bench.looking(1, 3, EMPTY, 0b001, true));
        assertThat(bench.peer.role()).isEqualTo(RoleName.LOOKING);
        bench.ticks(2);
        assertThat(bench.peer.role()).isEqualTo(RoleName.FOLLOWING);
        assertThat(bench.peer.leader()).isEqualTo(3);
    }

    /** "If all have voted for it, decide at once." */
    @Test
    void unanimousVoteDecidesAtOnce() {
        assertThat(Bench.follower(Bench.BLANK).peer.role()).isEqualTo(RoleName.FOLLOWING);
        assertThat(Bench.leader(Bench.BLANK).peer.role()).isEqualTo(RoleName.LEADING);
    }

    /** The peer does not count votes of another round. */
    @Test
    void votesOfAnOlderRoundDoNotCount() {
        Bench bench = new Bench(1, Bench.BLANK).connect(2).connect(3);
        bench.receive(2, Bench.looking(5, 2, EMPTY, 0b001, false));
        bench.receive(3, Bench.looking(4, 3, EMPTY, 0b001, true)).ticks(3);
        assertThat(bench.peer.role()).isEqualTo(RoleName.LOOKING);
    }

    /** checkLeader: "a process joins a leader only if the leader itself says that it leads". */
    @Test
    void memberJoinsOnlyALeaderThatConfirmsItself() {
        Bench bench = new Bench(1, Bench.BLANK).connect(2).connect(3);
        Message.Notification following =
                new Message.Notification(RoleName.FOLLOWING, 1, new Vote(4, 0, 3), 0, 0, 0b101, true, false, false);
        bench.receive(2, following).ticks(3);
        assertThat(bench.peer.role()).isEqualTo(RoleName.LOOKING);
        bench.receive(
                3, new Message.Notification(RoleName.LEADING, 1, new Vote(4, 0, 3), 4, 9, 0b011, true, true, true));
        assertThat(bench.peer.leader()).isEqualTo(3);
    }

    /** A vote requires two-way contact. */
    @Test
    void candidateWithoutTwoWayContactGetsNoVote() {
        Bench bench = new Bench(1, Bench.BLANK).connect(2).connect(3);
        bench.receive(2, Bench.looking(1, 3, EMPTY, 0b101, false));
        bench.receive(3, Bench.looking(1, 3, EMPTY, 0b010, true)).ticks(3);
        assertThat(bench.peer.role()).isEqualTo(RoleName.LOOKING);
    }

    /** A member is no candidate if a quorum does not hear it, or if that quorum has a more recent log. */
    @Test
    void memberIsACandidateOnlyIfAQuorumCanFollowIt() {
        DurableState disk = Bench.disk(1, 2, 1, 1, 5);
        Bench bench = new Bench(1, disk).connect(2).connect(3);
        bench.receive(2, Bench.looking(1, 2, new LogPoint(1, 6, 1), 0b001, false));
        assertThat(bench.effects.sent(Message.Notification.class)).noneMatch(Message.Notification::candidate);
        bench.receive(3, Bench.looking(1, 3, new LogPoint(1, 4, 1), 0b001, false));
        assertThat(bench.effects.sent(Message.Notification.class)).anyMatch(Message.Notification::candidate);
    }

    /** A member with another list of members may decide first. Without its support, the election would never end. */
    @Test
    void memberThatAlreadyFollowsSupportsItsCandidate() {
        Bench bench = new Bench(1, Bench.disk(1, 2, 1, 1, 5)).connect(2).clear();
        bench.receive(
                2, new Message.Notification(RoleName.FOLLOWING, 1, new Vote(1, 5, 1), 1, 5, 0b001, true, true, false));
        assertThat(bench.effects.sent(Message.Notification.class)).anyMatch(Message.Notification::candidate);
    }

    /** A vote refers to the log on the disk, so the peer sends none before the storage has settled. */
    @Test
    void noVoteIsSentBeforeTheStorageHasSettled() {
        RecordingEffects effects = new RecordingEffects();
        ZabPeer peer = new ZabPeer(ZabConfig.of(1, 1, List.of(1, 2, 3), ZabConfig.OLDEST_FORMAT), 0);
        peer.start(effects);
        peer.step(List.of(new Event.ConnectionUp(2, 2)), effects);
        peer.step(List.of(new Event.Received(2, 2, Bench.looking(3, 2, EMPTY, 1, true))), effects);
        for (int i = 0; i < 10; i++) {
            peer.step(List.of(new Event.Tick()), effects);
        }
        assertThat(effects.sent).isEmpty();
    }

    private static Message.Notification leads(boolean established) {
        return new Message.Notification(RoleName.LEADING, 1, new Vote(1, 0, 3), 0, 0, 0b011, true, true, established);
    }

    private static Bench aside() {
        Bench bench = Bench.establishedFollower().step(new Event.StandAside(true));
        assertThat(bench.peer.role()).isEqualTo(RoleName.LOOKING);
        bench.step(new StorageCompletion.Settled(bench.effects.roleNumber, Bench.disk(1, 3, 9, 1, 1)));
        return bench.connect(3).receive(3, leads(true)).ticks(1);
    }

    /** Not in the papers: a member that stands aside does not join an established leader. */
    @Test
    void memberThatStandsAsideJoinsNoEstablishedLeader() {
        Bench bench = aside();
        assertThat(bench.peer.role()).isEqualTo(RoleName.LOOKING);
        bench.step(new Event.StandAside(false)).ticks(1);
        assertThat(bench.peer.role()).isEqualTo(RoleName.FOLLOWING);
    }

    /** Not in the papers: without an established leader, such a member takes part in the election. */
    @Test
    void memberThatStandsAsideHelpsToElectALeader() {
        Bench bench = aside();
        bench.receive(3, Bench.looking(9, 3, Bench.disk(1, 3, 9, 1, 1).history().end(), 0b011, true));
        bench.receive(2, Bench.looking(9, 3, Bench.disk(1, 3, 9, 1, 1).history().end(), 0b101, false));
        assertThat(bench.peer.role()).isEqualTo(RoleName.FOLLOWING);
        assertThat(bench.peer.leader()).isEqualTo(3);
    }
}
