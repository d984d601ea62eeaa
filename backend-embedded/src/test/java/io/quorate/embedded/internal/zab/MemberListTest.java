package io.quorate.embedded.internal.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.internal.zab.MemberList.Part;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader changes the members one at a time. Member 3 leads, member 2 follows, and member 1 does not. */
class MemberListTest {

    private static Event change(MemberChange.Kind kind, int member) {
        return new Event.ChangeMembers(7, new MemberChange(kind, member, "host:" + member, ""));
    }

    /** Returns the list in the last record of a leader. */
    private static MemberList logged(Bench bench) {
        LogRecord last = bench.effects.appended.get(bench.effects.appended.size() - 1);
        assertThat(last.type()).isEqualTo(RecordType.MEMBERS);
        return MemberList.of(last.payload());
    }

    private static Bench commit(Bench bench, long index) {
        return bench.durableThrough(index).receive(2, new Message.Ack(1, index));
    }

    @Test
    void newMemberVotesWhenItKeepsUp() {
        Bench bench = Bench.establishedLeader().step(change(MemberChange.Kind.ADD, 4));
        assertThat(logged(bench).has(4, Part.JOINING)).isTrue();
        commit(bench, 2).connect(4).receive(4, new Message.FollowerInfo(0, true, 0, Bench.FORMAT));
        bench.receive(4, new Message.AckEpoch(1, true, History.EMPTY)).ticks(2);
        assertThat(bench.effects.appended).as("it has acknowledged nothing").hasSize(2);
        bench.receive(4, new Message.Ack(1, 2)).ticks(2);
        assertThat(logged(bench).voters()).containsExactly(1, 2, 3, 4);
        bench.clear().durableThrough(3).receive(2, new Message.Ack(1, 3));
        assertThat(bench.effects.has("apply")).as("two of four are no quorum").isFalse();
        bench.receive(4, new Message.Ack(1, 3));
        assertThat(bench.effects.has("apply 3..3")).isTrue();
    }

    @Test
    void bannedMemberJoinsOnlyAfterAnOperatorAddedIt() {
        Bench bench = Bench.establishedLeader().step(change(MemberChange.Kind.JOIN, 4));
        commit(bench, 2).step(change(MemberChange.Kind.REMOVE, 4));
        // The leader has removed the absent observer just before the operator's request, and asks once more after it.
        commit(bench, 3).step(change(MemberChange.Kind.BAN, 4));
        commit(bench, 4).step(change(MemberChange.Kind.REMOVE, 4)).step(change(MemberChange.Kind.JOIN, 4));
        assertThat(bench.effects.has("refused an operator has removed member 4"))
                .isTrue();
        assertThat(logged(bench).text()).endsWith("\n4 BANNED\n");

        bench.step(change(MemberChange.Kind.OBSERVE, 4));
        commit(bench, 5).step(change(MemberChange.Kind.REMOVE, 4));
        commit(bench, 6).step(change(MemberChange.Kind.JOIN, 4));

        assertThat(logged(bench).has(4, Part.OBSERVER)).isTrue();
    }

    @Test
    void lateJoinDoesNotUndoAPromotion() {
        Bench bench = Bench.establishedLeader().step(change(MemberChange.Kind.ADD, 4));
        commit(bench, 2).step(change(MemberChange.Kind.JOIN, 4));
        assertThat(logged(bench).has(4, Part.JOINING)).isTrue();
    }

    @Test
    void nextChangeWaitsForTheLastOne() {
        Bench bench = Bench.establishedLeader().step(change(MemberChange.Kind.REMOVE, 1));
        assertThat(logged(bench).voters()).containsExactly(2, 3);
        bench.clear().step(change(MemberChange.Kind.ADD, 4));
        assertThat(bench.effects.lines).as("the sender asks again").isEmpty();
        commit(bench, 2).step(change(MemberChange.Kind.ADD, 4)).clear();
        commit(bench, 3).step(change(MemberChange.Kind.ADD, 5));
        assertThat(bench.effects.has("refused member 4 is still joining")).isTrue();
        bench.step(change(MemberChange.Kind.REMOVE, 4));
        assertThat(logged(bench).members()).containsOnlyKeys(2, 3);
    }

    /** Otherwise two leaders could each log a list, and the majorities of these lists need not share a member. */
    @Test
    void changeWaitsForACommitOfTheLeadersEpoch() {
        Bench bench = Bench.leader(Bench.BLANK)
                .receive(2, new Message.FollowerInfo(0, true, 0, Bench.FORMAT))
                .promiseDurable(1, 3, 7)
                .receive(2, new Message.AckEpoch(1, true, History.EMPTY))
                .receive(2, new Message.Ack(1, 1));

        bench.step(change(MemberChange.Kind.REMOVE, 1));
        assertThat(bench.effects.appended).extracting(LogRecord::type).containsExactly(RecordType.NEWLEADER);

        bench.durableThrough(1).step(change(MemberChange.Kind.REMOVE, 1));
        assertThat(logged(bench).voters()).containsExactly(2, 3);
    }

    @Test
    void observerDoesNotLeadEvenIfItIsElected() {
        Bench bench = Bench.electedByOracle(diskWith("1 VOTER  \n2 VOTER  \n3 OBSERVER  \n"));

        assertThat(bench.peer.role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void observerDoesNotCountForAnEpoch() {
        Bench bench = Bench.leader(diskWith("1 OBSERVER  \n2 VOTER  \n3 VOTER  \n"))
                .receive(1, new Message.FollowerInfo(0, true, 0, Bench.FORMAT))
                .receive(2, new Message.FollowerInfo(0, true, 0, Bench.FORMAT))
                .promiseDurable(1, 3, 7);

        bench.receive(1, new Message.AckEpoch(1, true, History.EMPTY));
        assertThat(bench.peer.phase()).isEqualTo(Phase.DISCOVERY);

        bench.receive(2, new Message.AckEpoch(1, true, History.EMPTY));
        assertThat(bench.peer.phase()).isEqualTo(Phase.SYNCHRONIZATION);
    }

    @Test
    void changeThatWouldStopTheEnsembleIsRefused() {
        Bench bench = Bench.establishedLeader().step(change(MemberChange.Kind.REMOVE, 2));
        assertThat(bench.effects.has("refused too few of the members [1, 3] are up to date"))
                .isTrue();
        assertThat(bench.effects.appended).hasSize(1);
    }

    /** If only the removed member got the record before a crash of the leader, none of the others could lead. */
    @Test
    void removedMemberDoesNotGetTheListWithoutIt() {
        Bench bench = Bench.establishedLeader().receive(1, new Message.FollowerInfo(0, true, 0, Bench.FORMAT));
        bench.receive(1, new Message.AckEpoch(1, true, History.EMPTY)).receive(1, new Message.Ack(1, 1));
        bench.clear().step(change(MemberChange.Kind.REMOVE, 1));
        assertThat(bench.effects.has("close 1 is not a member any more")).isTrue();
        assertThat(bench.effects.lines).noneMatch(line -> line.startsWith("send 1 Propose"));
        assertThat(bench.effects.lines).anyMatch(line -> line.startsWith("send 2 Propose"));
        assertThat(bench.peer.behind()).doesNotContainKey(1);
    }

    @Test
    void strangerLearnsThatItIsNoMember() {
        Bench bench =
                Bench.establishedLeader().connect(4).receive(4, new Message.FollowerInfo(0, true, 0, Bench.FORMAT));
        assertThat(bench.effects.has("send 4 Excluded")).isTrue();
        assertThat(bench.effects.has("close 4 is not on the ensemble's list")).isTrue();
    }

    /**
     * This leader may need that member, and so never be established. Then nothing else would show the operator what to
     * do.
     */
    @Test
    void earlierReleaseLearnsWhyItMayNotFollow() {
        MembershipState raised = new MembershipState(MemberList.UNCHANGED, Map.of(), Bench.FORMAT + 1);
        DurableState state = new DurableState(EpochPromise.NONE, History.EMPTY, LogPoint.GENESIS, 0, raised);
        Bench bench = Bench.leader(state).receive(2, new Message.FollowerInfo(0, true, 0, Bench.FORMAT));
        assertThat(bench.effects.sent)
                .anySatisfy(message -> assertThat(message.toString()).contains("start the newer release again"));
        assertThat(bench.effects.has("close 2 runs an earlier release")).isTrue();
    }

    @Test
    void leaderHandsOverBeforeItIsRemoved() {
        Bench bench = Bench.establishedLeader().step(change(MemberChange.Kind.REMOVE, 3));
        assertThat(bench.effects.has("handed over 2")).isTrue();
        assertThat(bench.effects.appended).hasSize(1);
    }

    /** While clients write, no follower has all records. */
    @Test
    void leaderThatIsRemovedUnderLoadHandsOverOnceAFollowerHasEverything() {
        Bench bench = Bench.establishedLeader().propose(1).step(change(MemberChange.Kind.REMOVE, 3));
        assertThat(bench.effects.has("refused")).isFalse();
        assertThat(commit(bench, 2).effects.lines).contains("handed over 2");
    }

    /** Otherwise the leader would halt, and so would the next one. */
    @Test
    void changeThatNoListCanHaveIsRefusedBeforeItIsSent() {
        assertThatThrownBy(() -> change(MemberChange.Kind.ADD, 0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new MemberChange(MemberChange.Kind.ADD, 4, "two words:1", ""))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new MemberChange(MemberChange.Kind.ADD, 4, "a:1", "two\nlines"))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void textOfAListIsReadBack() {
        MemberList list = MemberList.of(List.of(1, 2))
                .after(new MemberChange(MemberChange.Kind.ADD, 3, "[::1]:7", "CN=m 3, O=Example"))
                .after(new MemberChange(MemberChange.Kind.OBSERVE, 9, "host:9", ""));
        assertThat(MemberList.of(list.payload())).isEqualTo(list).hasToString("[1, 2, 3 JOINING, 9 OBSERVER]");
        assertThat(MemberList.of("")).isEqualTo(MemberList.UNCHANGED);
        for (String text : List.of("1", "x VOTER  ", "1 LEADER  ", "64 VOTER  ", "0 VOTER  ")) {
            assertThatThrownBy(() -> MemberList.of(text)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> MemberList.of(new byte[3])).isInstanceOf(IllegalArgumentException.class);
    }

    /** Lets a member follow, and acknowledge the records up to an index. */
    private static Bench follow(Bench bench, int member, boolean hasItsDisk, long index) {
        return bench.connect(member)
                .receive(member, new Message.FollowerInfo(0, hasItsDisk, 0, Bench.FORMAT))
                .receive(member, new Message.AckEpoch(1, hasItsDisk, History.EMPTY))
                .receive(member, new Message.Ack(1, index));
    }

    private static DurableState diskWith(String list) {
        MembershipState membership = new MembershipState(MemberList.of(list), Map.of(), Bench.FORMAT);
        return new DurableState(EpochPromise.NONE, History.EMPTY, LogPoint.GENESIS, 0, membership);
    }

    /** Returns an established leader with a list, which member 2 follows. */
    private static Bench leaderOf(String list) {
        return Bench.leader(diskWith(list))
                .receive(2, new Message.FollowerInfo(0, true, 0, Bench.FORMAT))
                .promiseDurable(1, 3, 7)
                .receive(2, new Message.AckEpoch(1, true, History.EMPTY))
                .durableThrough(1)
                .receive(2, new Message.Ack(1, 1));
    }

    @Test
    void severalJoiningMembersVoteOneAfterTheOther() {
        Bench bench = leaderOf("2 VOTER  \n3 VOTER  \n4 JOINING  \n5 JOINING a:1 CN=a\n9 BANNED\n");
        follow(follow(bench, 4, true, 1), 5, true, 1).ticks(3);
        assertThat(logged(bench).voters()).containsExactly(2, 3, 4);

        commit(bench, 2).receive(5, new Message.Ack(1, 2)).ticks(1);

        assertThat(logged(bench).text()).endsWith("5 VOTER a:1 CN=a\n9 BANNED\n");
    }

    /** After a recovery, the leader promotes members by itself. The operator cannot know how far it has come. */
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void memberMovesBeforeDuringAndAfterItsPromotion(boolean isLogged, boolean isCommitted) {
        Bench bench = follow(leaderOf("2 VOTER  \n3 VOTER  \n4 JOINING  \n5 JOINING  \n"), 4, true, 1);
        if (isLogged) {
            assertThat(logged(bench.ticks(3)).voters()).contains(4);
        }
        if (isCommitted) {
            commit(bench, 2);
        }

        Event move = change(MemberChange.Kind.ADD, 4);
        bench.step(move);
        commit(bench, isCommitted ? 3 : 2).step(move);

        assertThat(bench.effects.lines).noneMatch(line -> line.startsWith("refused"));
        assertThat(logged(bench).text()).contains("host:4");
    }

    @ParameterizedTest
    @CsvSource({"OBSERVER, true, 2", "JOINING, false, 2", "JOINING, true, 1"})
    void observerNewDiskOrSlowMemberGetsNoVote(Part part, boolean hasItsDisk, long acknowledged) {
        Bench bench = follow(leaderOf("2 VOTER  \n3 VOTER  \n4 " + part + "  \n"), 4, hasItsDisk, 1);

        commit(bench.propose(1), 2).receive(4, new Message.Ack(1, acknowledged)).ticks(3);

        assertThat(bench.peer.role()).isEqualTo(RoleName.LEADING);
        assertThat(bench.effects.appended).noneMatch(record -> record.type() == RecordType.MEMBERS);
    }

    @Test
    void eighthVoterIsRefusedButOneOfSevenCanMove() {
        Bench bench = Bench.establishedLeader();
        long index = 1;
        for (int id = 4; id <= 7; id++) {
            acknowledge(bench.step(change(MemberChange.Kind.ADD, id)), id - 1, ++index);
            acknowledge(follow(bench, id, true, index).ticks(2), id, ++index);
        }

        bench.step(change(MemberChange.Kind.ADD, 8)).step(change(MemberChange.Kind.ADD, 1));

        assertThat(bench.effects.has("refused an ensemble has at most 7")).isTrue();
        assertThat(logged(bench).text()).startsWith("1 VOTER host:1");
    }

    private static void acknowledge(Bench bench, int lastMember, long index) {
        commit(bench, index);
        for (int id = 4; id <= lastMember; id++) {
            bench.receive(id, new Message.Ack(1, index));
        }
    }

    @Test
    void voterCannotBecomeAnObserverInOneStep() {
        Bench bench = Bench.establishedLeader().step(change(MemberChange.Kind.OBSERVE, 1));
        assertThat(bench.effects.has("refused member 1 votes")).isTrue();
    }

    @Test
    void removedMemberLearnsOfItOnlyAfterTheCommit() {
        Message info = new Message.FollowerInfo(0, true, 0, Bench.FORMAT);
        Bench bench = Bench.establishedLeader().step(change(MemberChange.Kind.BAN, 4));
        assertThat(bench.connect(4).receive(4, info).effects.sent(Message.Excluded.class))
                .isEmpty();

        commit(bench, 2).connect(4).receive(4, info);

        assertThat(bench.effects.sent(Message.Excluded.class))
                .singleElement()
                .asString()
                .contains("an operator");
    }

    @Test
    void observersAndStrangersMayNotChangeTheMembers() {
        MemberList list = MemberList.of("1 VOTER  \n63 OBSERVER  \n3 BANNED\n");
        assertThat(list.whyMayNotChange(1)).isEmpty();
        assertThat(list.whyMayNotChange(63)).get().asString().contains("is an observer");
        assertThat(list.whyMayNotChange(3)).get().asString().contains("is not on");
        assertThatThrownBy(() -> MemberList.of("1 VOTER  \n1 BANNED\n")).hasMessageContaining("banned");
    }

    @Test
    void changeIsCompleteWithItsPartAddressAndIdentity() {
        MemberChange add = new MemberChange(MemberChange.Kind.ADD, 1, "a:1", "CN=a");
        MemberChange ban = new MemberChange(MemberChange.Kind.BAN, 1, "", "");
        List<String> lists =
                List.of("1 VOTER a:1 CN=a", "1 JOINING a:1 CN=a", "1 VOTER b:1 CN=a", "1 VOTER a:1 ", "", "1 BANNED");

        assertThat(lists)
                .filteredOn(list -> add.isCompleteIn(MemberList.of(list)))
                .containsExactly(lists.get(0));
        assertThat(lists)
                .filteredOn(list -> ban.isCompleteIn(MemberList.of(list)))
                .containsExactly("1 BANNED");
        assertThat(add.describe()).isEqualTo("add member 1 at a:1 with the identity CN=a");
    }

    @Test
    void onlyVoterCannotBeRemoved() {
        MembershipState membership = new MembershipState(MemberList.of(List.of(3)), Map.of(), Bench.FORMAT);
        Bench bench = new Bench(3, new DurableState(EpochPromise.NONE, History.EMPTY, LogPoint.GENESIS, 0, membership));

        bench.ticks(3).promiseDurable(1, 3, 7).durableThrough(1).step(change(MemberChange.Kind.BAN, 3));

        assertThat(bench.effects.lines).contains("refused member 3 leads, and no other member can take over");
    }
}
