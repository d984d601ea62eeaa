package io.quorate.embedded.internal.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A member that returns with a new disk is admitted again, and its old disk is refused. */
class AdmissionTest {

    private static final MembershipState MEMBER_2_HAS_DISK_8 = admitted(2, 8);
    private static final DurableState NEW_DISK =
            Bench.state(new EpochPromise(0, 0, 0, false), History.EMPTY, LogPoint.GENESIS);

    private static MembershipState admitted(int member, long disk) {
        return new MembershipState(MemberList.UNCHANGED, Map.of(member, disk), ZabConfig.OLDEST_FORMAT);
    }

    private static DurableState blank(long disk, MembershipState membership) {
        return new DurableState(EpochPromise.NONE, History.EMPTY, LogPoint.GENESIS, disk, membership);
    }

    /** Returns a leader with the votes of member 2 and itself, which member 1 joins with an empty disk. */
    private static Bench leaderJoinedByAnEmptyDisk() {
        return Bench.establishedLeader()
                .receive(1, new Message.FollowerInfo(0, false, 5, Bench.FORMAT))
                .receive(1, new Message.AckEpoch(1, false, History.EMPTY))
                .receive(1, new Message.Ack(1, 1))
                .clear();
    }

    @Test
    void leaderProposesTheAdmissionOfANewDiskOnce() {
        Bench bench = leaderJoinedByAnEmptyDisk().ticks(1);
        LogRecord record = bench.effects.appended.get(1);
        assertThat(record.type()).isEqualTo(RecordType.ADMISSION);
        assertThat(AdmissionRecord.of(record.payload())).isEqualTo(new AdmissionRecord(1, 5));
        bench.ticks(3);
        assertThat(bench.effects.appended).as("proposed once").hasSize(2);
    }

    @Test
    void newDiskCountsWhenAQuorumOfOthersAndItselfHaveTheAdmission() {
        Bench bench = leaderJoinedByAnEmptyDisk().ticks(1).durableThrough(2).receive(1, new Message.Ack(1, 2));
        assertThat(bench.effects.sent(Message.Admit.class))
                .as("the new disk does not count for its own admission")
                .isEmpty();
        bench.receive(2, new Message.Ack(1, 2));
        assertThat(bench.effects.sent(Message.Admit.class)).containsExactly(new Message.Admit(1));
    }

    @Test
    void newDiskDoesNotLeadEvenIfItIsElected() {
        assertThat(Bench.electedByOracle(Bench.BLANK).peer.role()).isEqualTo(RoleName.LEADING);
        assertThat(Bench.electedByOracle(NEW_DISK).peer.role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void newDiskAcceptsAnEpochWithoutCountingForIt() {
        Bench bench = Bench.follower(NEW_DISK).ticks(2).receive(3, new Message.LeaderInfo(1, 9));

        bench.step(new StorageCompletion.PromisePersisted(bench.effects.roleNumber, new EpochPromise(1, 3, 9, false)));

        assertThat(bench.effects.sent(Message.AckEpoch.class))
                .containsExactly(new Message.AckEpoch(1, false, History.EMPTY));
    }

    @Test
    void leaderRefusesAReplacedDisk() {
        Bench bench = Bench.leader(blank(1, MEMBER_2_HAS_DISK_8))
                .receive(2, new Message.FollowerInfo(0, true, 7, Bench.FORMAT));
        assertThat(bench.effects.sent).contains(new Message.Replaced(8, LogPoint.GENESIS));
        assertThat(bench.effects.has("close 2 its disk was replaced")).isTrue();
        assertThat(bench.effects.has("promise"))
                .as("it does not count in the quorum")
                .isFalse();
    }

    @Test
    void leaderAcceptsTheAdmittedDisk() {
        Bench bench = Bench.leader(blank(1, MEMBER_2_HAS_DISK_8))
                .receive(2, new Message.FollowerInfo(0, true, 8, Bench.FORMAT));
        assertThat(bench.effects.sent(Message.Replaced.class)).isEmpty();
        assertThat(bench.effects.has("promise")).isTrue();
    }

    @Test
    void replacedDiskMayReturnEmpty() {
        Bench bench = Bench.leader(blank(1, MEMBER_2_HAS_DISK_8))
                .receive(2, new Message.FollowerInfo(0, false, 9, Bench.FORMAT));
        assertThat(bench.effects.sent(Message.Replaced.class)).isEmpty();
    }

    @Test
    void leaderRefusesTheOldDiskOnceItHasLoggedTheAdmission() {
        Bench bench = leaderJoinedByAnEmptyDisk().ticks(1).clear();
        bench.step(new Event.ConnectionDown(1, 1)).step(new Event.ConnectionUp(1, 9));
        bench.step(new Event.Received(1, 9, new Message.FollowerInfo(0, true, 4, Bench.FORMAT)));
        assertThat(bench.effects.sent(Message.Replaced.class))
                .singleElement()
                .satisfies(message -> assertThat(message.disk()).isEqualTo(5))
                .satisfies(message -> assertThat(message.end().index()).isEqualTo(2));
    }

    @Test
    void refusedFollowerHaltsAndSaysWhatToDo() {
        Bench bench =
                Bench.follower(blank(7, MembershipState.EMPTY)).receive(3, new Message.Replaced(8, LogPoint.GENESIS));
        assertThat(bench.peer.role()).isEqualTo(RoleName.HALTED);
        assertThat(bench.effects.lines)
                .anyMatch(line -> line.startsWith("halt the disk of member 1 was replaced")
                        && line.contains("empty data directory"));
    }

    /** The leader was away when this member's disk was admitted, and refuses it because of an older admission. */
    @Test
    void refusedFollowerWithALongerLogLooksForAnotherLeader() {
        History known = History.EMPTY.startingEpoch(new LogPoint(1, 1, 5));
        DurableState state =
                new DurableState(new EpochPromise(1, 3, 1, true), known, LogPoint.GENESIS, 9, admitted(1, 9));
        Bench bench = Bench.follower(state).receive(3, new Message.Replaced(8, LogPoint.GENESIS));
        assertThat(bench.peer.role()).isEqualTo(RoleName.LOOKING);
        bench = Bench.follower(state).receive(3, new Message.Replaced(8, new LogPoint(1, 1, 5)));
        assertThat(bench.peer.role()).isEqualTo(RoleName.HALTED);
    }

    @Test
    void memberWhoseOwnLogNamesAnotherDiskHalts() {
        assertThat(new Bench(2, blank(7, MEMBER_2_HAS_DISK_8)).peer.role()).isEqualTo(RoleName.HALTED);
        assertThat(new Bench(2, blank(8, MEMBER_2_HAS_DISK_8)).peer.role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void lastAdmissionOfAMemberCounts() {
        LogRecord record = new LogRecord(1, 1, 0, RecordType.ADMISSION, new AdmissionRecord(2, 9).payload());
        MembershipState membership = MEMBER_2_HAS_DISK_8.after(record);
        assertThat(List.of(membership.isReplaced(2, 7), membership.isReplaced(2, 8)))
                .containsOnly(true);
        assertThat(List.of(membership.isReplaced(2, 9), membership.isReplaced(1, 7)))
                .containsOnly(false);
    }

    @Test
    void invalidPayloadOfAnAdmissionIsRefused() {
        for (byte[] payload : List.of(new byte[0], new byte[11], new byte[13], new byte[12])) {
            assertThatThrownBy(() -> AdmissionRecord.of(payload)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void newDiskDoesNotCountBeforeItHasItsAdmission() {
        Bench bench = leaderJoinedByAnEmptyDisk()
                .ticks(1)
                .durableThrough(2)
                .receive(2, new Message.Ack(1, 2))
                .ticks(1);
        assertThat(bench.effects.sent(Message.Admit.class)).isEmpty();
    }

    @Test
    void oldDiskStaysRefusedAfterOtherChanges() {
        MembershipState membership = MEMBER_2_HAS_DISK_8
                .after(new LogRecord(
                        1,
                        1,
                        0,
                        RecordType.MEMBERS,
                        MemberList.of(List.of(1, 2)).payload()))
                .after(new LogRecord(1, 2, 0, RecordType.FORMAT, MembershipState.payloadOf(Bench.FORMAT + 1)))
                .after(new LogRecord(1, 3, 0, RecordType.ADMISSION, new AdmissionRecord(1, 5).payload()));

        assertThat(membership)
                .isEqualTo(new MembershipState(MemberList.of(List.of(1, 2)), Map.of(1, 5L, 2, 8L), Bench.FORMAT + 1));
        assertThatThrownBy(() -> MembershipState.formatOf(MembershipState.payloadOf(Bench.FORMAT)))
                .hasMessageContaining("newer format");
    }
}
