package io.quorate.embedded.internal.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks the steps of Junqueira, Reed, Serafini: "Zab: High-performance broadcast for primary-backup systems" (DSN
 * 2011), section IV, by the paper's names, and the rules that follow from its known defects.
 */
class ZabPaperTest {

    /** l.1.1: the new epoch is later than any that the quorum accepted, and is durable before the leader offers it. */
    @Test
    void newEpochIsDurableBeforeItIsOffered() {
        Bench bench = Bench.leader(Bench.BLANK).receive(2, new Message.FollowerInfo(4, true, 0, Bench.FORMAT));
        assertThat(bench.effects.has("promise 5")).isTrue();
        assertThat(bench.effects.sent(Message.LeaderInfo.class)).isEmpty();
        bench.promiseDurable(5, 3, 7);
        assertThat(bench.effects.sent(Message.LeaderInfo.class)).containsExactly(new Message.LeaderInfo(5, 7));
    }

    /** f.1.1: a follower acknowledges a later epoch when its promise is durable. */
    @Test
    void followerAcknowledgesAnEpochOnceItIsDurable() {
        Bench bench = Bench.follower(Bench.BLANK).receive(3, new Message.LeaderInfo(1, 9));
        assertThat(bench.effects.sent(Message.AckEpoch.class)).isEmpty();
        bench.promiseDurable(1, 3, 9);
        assertThat(bench.effects.sent(Message.AckEpoch.class))
                .containsExactly(new Message.AckEpoch(1, true, History.EMPTY));
    }

    /** f.1.1, stricter: a follower counts for one leader in an epoch, even after a restart. */
    @Test
    void followerCountsForOneLeaderInAnEpoch() {
        Bench other = Bench.follower(Bench.disk(4, 2, 9, 1, 1)).receive(3, new Message.LeaderInfo(4, 9));
        assertThat(other.effects.sent(Message.AckEpoch.class)).hasSize(1).noneMatch(Message.AckEpoch::counted);
        Bench earlierRun = Bench.follower(Bench.disk(4, 3, 8, 1, 1)).receive(3, new Message.LeaderInfo(4, 9));
        assertThat(earlierRun.effects.sent(Message.AckEpoch.class)).hasSize(1).noneMatch(Message.AckEpoch::counted);
        Bench same = Bench.follower(Bench.disk(4, 3, 9, 1, 1)).receive(3, new Message.LeaderInfo(4, 9));
        assertThat(same.effects.sent(Message.AckEpoch.class)).hasSize(1).allMatch(Message.AckEpoch::counted);
    }

    /** f.1.1: "if e' < f.p, go back to election". */
    @Test
    void followerRefusesAnOlderEpoch() {
        Bench bench = Bench.follower(Bench.disk(4, 2, 9, 1, 1)).receive(3, new Message.LeaderInfo(3, 9));
        assertThat(bench.peer.role()).isEqualTo(RoleName.LOOKING);
    }

    /** l.1.2, changed: the paper's leader adopts a more recent history. This leader gives up. */
    @Test
    void leaderAbdicatesToAMoreRecentFollower() {
        DurableState disk = Bench.disk(1, 3, 6, 1, 2);
        Bench bench = Bench.leader(disk)
                .receive(2, new Message.FollowerInfo(1, true, 0, Bench.FORMAT))
                .promiseDurable(2, 3, 7);
        bench.receive(2, new Message.AckEpoch(2, true, Bench.disk(1, 3, 6, 1, 3).history()));
        assertThat(bench.peer.role()).isEqualTo(RoleName.LOOKING);
    }

    private static Bench leaderOfTwoWithAMoreRecentOne() {
        Bench bench = Bench.leader(Bench.disk(1, 3, 6, 1, 2))
                .receive(2, new Message.FollowerInfo(1, true, 0, Bench.FORMAT))
                .receive(1, new Message.FollowerInfo(1, true, 0, Bench.FORMAT))
                .promiseDurable(2, 3, 7)
                .receive(
                        2,
                        new Message.AckEpoch(2, true, Bench.disk(1, 3, 6, 1, 3).history()));
        assertThat(bench.peer.phase()).isEqualTo(Phase.DISCOVERY);
        return bench;
    }

    /**
     * l.1.2, changed: the leader does not count a more recent follower, but continues as long as a quorum without it is
     * possible. Otherwise one fast member that the others cannot hear could depose one leader after another.
     */
    @Test
    void leaderWaitsForAQuorumThatIsNotMoreRecent() {
        Bench bench = leaderOfTwoWithAMoreRecentOne()
                .receive(
                        1,
                        new Message.AckEpoch(2, true, Bench.disk(1, 3, 6, 1, 1).history()));
        assertThat(bench.peer.phase()).isEqualTo(Phase.SYNCHRONIZATION);
        assertThat(bench.effects.sent(Message.Truncate.class)).containsExactly(new Message.Truncate(2, 2));
    }

    /** l.1.2, changed: the leader gives up when the members that it waits for are gone. */
    @Test
    void leaderAbdicatesWhenNoOtherMemberCanJoin() {
        Bench bench = leaderOfTwoWithAMoreRecentOne().step(new Event.ConnectionDown(1, 1));
        assertThat(bench.ticks(1).peer.role()).isEqualTo(RoleName.LOOKING);
    }

    /** l.2.1: the leader logs NEWLEADER and sends its history only after the ACKEPOCH of a quorum. */
    @Test
    void newLeaderIsLoggedAfterAQuorumAcknowledgedTheEpoch() {
        Bench bench = Bench.leader(Bench.BLANK)
                .receive(2, new Message.FollowerInfo(0, true, 0, Bench.FORMAT))
                .promiseDurable(1, 3, 7);
        assertThat(bench.effects.has("append")).isFalse();
        bench.receive(2, new Message.AckEpoch(1, true, History.EMPTY));
        assertThat(bench.effects.has("append [NEWLEADER(1,1)]")).isTrue();
        assertThat(bench.effects.sent(Message.NewLeader.class)).hasSize(1);
    }

    /** The ACKEPOCH of a member that does not count is not part of a quorum. */
    @Test
    void uncountedAcknowledgementDoesNotCompleteAQuorum() {
        Bench bench = Bench.leader(Bench.BLANK)
                .receive(2, new Message.FollowerInfo(0, true, 0, Bench.FORMAT))
                .promiseDurable(1, 3, 7)
                .receive(2, new Message.AckEpoch(1, false, History.EMPTY));
        assertThat(bench.peer.phase()).isEqualTo(Phase.DISCOVERY);
    }

    /** f.2.1: the follower acknowledges NEWLEADER when the whole synchronization stream is durable. */
    @Test
    void followerAcknowledgesTheStreamOnceItIsDurable() {
        LogRecord first = Bench.record(1, 1, 0, RecordType.NEWLEADER);
        Bench bench = Bench.follower(Bench.BLANK)
                .receive(3, new Message.LeaderInfo(1, 9))
                .promiseDurable(1, 3, 9)
                .receive(3, new Message.Diff(1, 0))
                .receive(3, Bench.proposal(first, 0))
                .receive(3, new Message.NewLeader(1, 1, first.hash()));
        assertThat(bench.effects.sent(Message.Ack.class)).isEmpty();
        bench.durableThrough(1);
        assertThat(bench.effects.sent(Message.Ack.class)).containsExactly(new Message.Ack(1, 1));
    }

    /** l.2.2: a quorum establishes the epoch. The leader counts only after its own fsync. */
    @Test
    void leaderCountsItselfAfterItsOwnFsync() {
        Bench bench = Bench.leader(Bench.BLANK)
                .receive(2, new Message.FollowerInfo(0, true, 0, Bench.FORMAT))
                .promiseDurable(1, 3, 7)
                .receive(2, new Message.AckEpoch(1, true, History.EMPTY))
                .receive(2, new Message.Ack(1, 1));
        assertThat(bench.peer.phase()).isEqualTo(Phase.SYNCHRONIZATION);
        bench.durableThrough(1);
        assertThat(bench.peer.phase()).isEqualTo(Phase.BROADCAST);
        assertThat(bench.effects.sent(Message.UpToDate.class)).containsExactly(new Message.UpToDate(1, 1));
    }

    /** f.2.2 and l.3.1: the leader accepts no transactions before the epoch is established. */
    @Test
    void proposalsAreRefusedUntilTheEpochIsEstablished() {
        Bench bench = Bench.leader(Bench.BLANK);
        assertThat(bench.peer.nextIndex()).isZero();
        assertThatThrownBy(() -> bench.propose(1)).hasMessage("member 3 does not accept proposals now");
        assertThat(Bench.establishedLeader().propose(1).effects.has("append [TXN(1,2)]"))
                .isTrue();
    }

    /** l.3.1: the proposals of one step cause one append and one message. */
    @Test
    void proposalsOfOneStepTravelTogether() {
        Bench bench = Bench.establishedLeader().propose(5);
        assertThat(bench.effects.sent(Message.Propose.class))
                .hasSize(1)
                .allMatch(m -> m.records().size() == 5);
        assertThat(bench.effects.lines.stream().filter(l -> l.startsWith("append")))
                .hasSize(1);
    }

    /**
     * The leader may lose its quorum in the step that was to send the transaction. Its outcome is unknown, but its
     * index is not free again.
     */
    @Test
    void proposalIsLoggedEvenIfTheNextStepEndsTheRole() {
        Bench bench = Bench.establishedLeader();
        bench.peer.propose(new byte[] {1}, "content");
        bench.peer.step(Collections.nCopies(50, new Event.Tick()), bench.effects);
        assertThat(bench.peer.role()).isEqualTo(RoleName.LOOKING);
        assertThat(bench.effects.has("append [TXN(1,2)]")).isTrue();
    }

    @Test
    void leaderAcceptsNoMoreThanTheLimitWithoutACommit() {
        Bench bench = Bench.establishedLeader().propose(100);
        assertThat(bench.peer.nextIndex()).isZero();
        assertThatThrownBy(() -> bench.propose(1)).isInstanceOf(IllegalStateException.class);
        bench.durableThrough(101).receive(2, new Message.Ack(1, 101));
        assertThat(bench.peer.nextIndex()).isEqualTo(102);
    }

    /** l.3.2: acknowledgements are cumulative, and a commit covers all earlier records. */
    @Test
    void commitCoversAllRecordsOnAQuorum() {
        Bench bench = Bench.establishedLeader().propose(3).clear();
        // The leader's disk is the slower one. Otherwise the follower would commit by itself, and get no COMMIT.
        bench.receive(2, new Message.Ack(1, 3)).durableThrough(4);
        assertThat(bench.effects.sent(Message.Commit.class)).containsExactly(new Message.Commit(1, 3));
        assertThat(bench.effects.has("apply 2..3")).isTrue();
    }

    /** l.3.3, corrected: a learner receives proposals after its synchronization stream, and commits after its ACK. */
    @Test
    void learnerReceivesProposalsRightAfterItsStream() {
        Bench bench = Bench.establishedLeader()
                .receive(1, new Message.FollowerInfo(0, true, 0, Bench.FORMAT))
                .receive(1, new Message.AckEpoch(1, true, History.EMPTY));
        assertThat(bench.effects.lines).contains("history 1 1..1");
        bench.clear().propose(1).durableThrough(2).receive(2, new Message.Ack(1, 2));
        assertThat(bench.effects.lines).anyMatch(l -> l.startsWith("send 1 Propose"));
        assertThat(bench.effects.lines).noneMatch(l -> l.startsWith("send 1 Commit"));
        bench.clear().receive(1, new Message.Ack(1, 1));
        assertThat(bench.effects.lines).containsExactly("send 1 " + new Message.UpToDate(1, 2));
    }

    /** A follower applies a committed record before its own copy is durable, because a quorum has durable ones. */
    @Test
    void committedRecordIsAppliedBeforeTheOwnFsync() {
        Bench bench = Bench.establishedFollower();
        LogRecord next =
                Bench.record(1, 2, Bench.record(1, 1, 0, RecordType.NEWLEADER).hash(), RecordType.TXN);
        bench.receive(3, Bench.proposal(next, 1));
        assertThat(bench.effects.has("apply")).isFalse();
        bench.receive(3, new Message.Commit(1, 2));
        assertThat(bench.effects.lines).contains("apply 2..2").noneMatch(line -> line.startsWith("send 3 Ack"));
    }

    /** A follower never removes records that it knows to be committed. */
    @Test
    void followerHaltsWhenAskedToRemoveCommittedRecords() {
        DurableState disk = Bench.disk(1, 3, 9, 1, 5);
        DurableState snapshotAtThree = Bench.state(disk.promise(), disk.history(), new LogPoint(1, 3, 3));
        Bench bench = Bench.follower(snapshotAtThree)
                .receive(3, new Message.LeaderInfo(2, 9))
                .promiseDurable(2, 3, 9);
        bench.receive(3, new Message.Truncate(2, 2));
        assertThat(bench.peer.role()).isEqualTo(RoleName.HALTED);
        assertThat(bench.effects.has("truncate")).isFalse();
    }

    /** The records and the acknowledgement after a snapshot wait until it is installed. */
    @Test
    void streamAfterASnapshotWaitsForItsInstallation() {
        LogPoint snapshot = new LogPoint(1, 4, 44);
        LogRecord next = Bench.record(2, 5, 44, RecordType.NEWLEADER);
        Bench bench = Bench.follower(Bench.BLANK)
                .receive(3, new Message.LeaderInfo(2, 9))
                .promiseDurable(2, 3, 9)
                .receive(3, new Message.Snapshot(2, snapshot))
                .receive(3, Bench.proposal(next, 0))
                .receive(3, new Message.NewLeader(2, 5, next.hash()));
        assertThat(bench.effects.has("append")).isFalse();
        bench.step(new StorageCompletion.SnapshotInstalled(bench.effects.roleNumber, snapshot));
        assertThat(bench.effects.has("append [NEWLEADER(2,5)]")).isTrue();
        assertThat(bench.effects.sent(Message.Ack.class)).isEmpty();
        assertThat(bench.durableThrough(5).effects.sent(Message.Ack.class)).containsExactly(new Message.Ack(2, 5));
    }

    /** A follower refuses a gap, a record with a wrong hash, and a stream with another end. */
    @Test
    void followerRefusesRecordsThatDoNotContinueItsLog() {
        LogRecord first = Bench.record(1, 1, 0, RecordType.NEWLEADER);
        LogRecord gap = Bench.record(1, 3, first.hash(), RecordType.TXN);
        LogRecord unchained = Bench.record(1, 2, 77, RecordType.TXN);
        for (LogRecord wrong : List.of(gap, unchained)) {
            Bench bench = Bench.establishedFollower().receive(3, Bench.proposal(wrong, 0));
            assertThat(bench.effects.has("append")).isFalse();
            assertThat(bench.effects.has("close 3 protocol error")).isTrue();
        }
        Bench bench = Bench.follower(Bench.BLANK)
                .receive(3, new Message.LeaderInfo(1, 9))
                .promiseDurable(1, 3, 9)
                .receive(3, new Message.Diff(1, 0))
                .receive(3, Bench.proposal(first, 0))
                .receive(3, new Message.NewLeader(1, 1, first.hash() + 1));
        assertThat(bench.effects.has("close 3 protocol error")).isTrue();
    }

    /** A follower logs a repeated record once. */
    @Test
    void repeatedProposalIsIgnored() {
        Bench bench =
                Bench.establishedFollower().receive(3, Bench.proposal(Bench.record(1, 1, 0, RecordType.NEWLEADER), 0));
        assertThat(bench.effects.has("append")).isFalse();
        assertThat(bench.peer.role()).isEqualTo(RoleName.FOLLOWING);
    }

    /** The completion of an operation that an earlier role requested has no effect. */
    @Test
    void completionOfAnEarlierRoleIsDropped() {
        Bench bench = Bench.establishedFollower();
        LogRecord next =
                Bench.record(1, 2, Bench.record(1, 1, 0, RecordType.NEWLEADER).hash(), RecordType.TXN);
        bench.receive(3, Bench.proposal(next, 2));
        long old = bench.effects.roleNumber;
        bench.step(new Event.ConnectionDown(3, 3)).clear().step(new StorageCompletion.Appended(old, 2));
        assertThat(bench.effects.lines).isEmpty();
    }

    /** Messages from an old connection have no effect. */
    @Test
    void messageOfAnOldConnectionIsDropped() {
        Bench bench =
                Bench.establishedLeader().step(new Event.ConnectionUp(2, 20)).clear();
        bench.receive(2, new Message.FollowerInfo(9, true, 0, Bench.FORMAT));
        assertThat(bench.effects.lines).isEmpty();
        assertThat(bench.peer.role()).isEqualTo(RoleName.LEADING);
    }

    /** A leader without contact to a quorum steps down. The outcome of its proposals is unknown. */
    @Test
    void leaderWithoutAQuorumStepsDown() {
        Bench bench = Bench.establishedLeader().ticks(14);
        assertThat(bench.peer.role()).isEqualTo(RoleName.LOOKING);
    }

    /** Section 9 of the design: only the answers of a quorum to the round itself confirm it. */
    @Test
    void roundIsConfirmedByAnswersToItself() {
        Bench bench = Bench.establishedLeader().step(new Event.BeginRound(5));
        Message.Ping ping = bench.effects.sent(Message.Ping.class).get(0);
        bench.receive(2, new Message.Pong(1, ping.round() - 1));
        assertThat(bench.effects.has("confirmed")).isFalse();
        bench.receive(2, new Message.Pong(1, ping.round()));
        assertThat(bench.effects.has("confirmed 5 1")).isTrue();
        bench.clear().step(new Event.BeginRound(6)).receive(2, new Message.Pong(1, ping.round()));
        assertThat(bench.effects.has("confirmed")).isFalse();
    }

    /** Until then, the leader's commit index may be lower than that of the previous leader. */
    @Test
    void roundIsIgnoredUntilTheEpochIsEstablished() {
        DurableState disk = Bench.disk(1, 2, 6, 1, 2);
        Bench bench = Bench.leader(disk)
                .receive(2, new Message.FollowerInfo(1, true, 0, Bench.FORMAT))
                .promiseDurable(2, 3, 7)
                .receive(2, new Message.AckEpoch(2, true, disk.history()))
                .receive(2, new Message.Ack(2, 3));
        bench.step(new Event.BeginRound(5));
        bench.durableThrough(3).step(new Event.BeginRound(6));

        for (Message.Ping ping : bench.effects.sent(Message.Ping.class)) {
            bench.receive(2, new Message.Pong(2, ping.round()));
        }

        assertThat(bench.effects.lines)
                .filteredOn(line -> line.startsWith("confirmed"))
                .containsExactly("confirmed 6 3");
    }

    /** A proposal names the newest round, even if the follower answered it long ago. */
    @Test
    void followerAnswersTheRoundOfAProposalOnce() {
        Bench bench = Bench.establishedFollower();
        LogRecord second =
                Bench.record(1, 2, Bench.record(1, 1, 0, RecordType.NEWLEADER).hash(), RecordType.TXN);
        LogRecord third = Bench.record(1, 3, second.hash(), RecordType.TXN);
        LogRecord fourth = Bench.record(1, 4, third.hash(), RecordType.TXN);
        bench.receive(3, new Message.Propose(1, List.of(second), 1, 6));
        bench.receive(3, new Message.Propose(1, List.of(third), 1, 6));
        assertThat(bench.effects.sent(Message.Pong.class)).containsExactly(new Message.Pong(1, 6));
        bench.receive(3, new Message.Propose(1, List.of(fourth), 1, 7));
        assertThat(bench.effects.sent(Message.Pong.class)).endsWith(new Message.Pong(1, 7));
    }

    /** A member whose storage fails stops for good. */
    @Test
    void memberWithFailedStorageHalts() {
        Bench bench = Bench.establishedLeader().step(new Event.StorageFailed("EIO"));
        assertThat(bench.effects.lines).containsExactly("halt storage failed: EIO");
        assertThat(bench.clear().ticks(30).effects.lines).isEmpty();
        assertThat(bench.peer.nextIndex()).isZero();
    }

    @Test
    void illegalTransitionNamesBothRoles() {
        Bench bench = Bench.establishedLeader();
        StorageCompletion.Settled settled = new StorageCompletion.Settled(0, Bench.BLANK);
        Role next = new Following(bench.peer, 0, settled.state(), settled.durable());
        assertThatThrownBy(() -> bench.peer.transition(next))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("LEADING")
                .hasMessageContaining("FOLLOWING");
    }
}
