package io.quorate.embedded.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.zab.MemberList.Part;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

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
        bench.step(change(MemberChange.Kind.ADD, 4));
        assertThat(bench.effects.has("refused another change of the members")).isTrue();
        commit(bench, 2).step(change(MemberChange.Kind.ADD, 4)).clear();
        commit(bench, 3).step(change(MemberChange.Kind.ADD, 5));
        assertThat(bench.effects.has("refused member 4 is still joining")).isTrue();
        bench.step(change(MemberChange.Kind.REMOVE, 4));
        assertThat(logged(bench).members()).containsOnlyKeys(2, 3);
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
        Roster raised = new Roster(MemberList.UNCHANGED, Map.of(), Bench.FORMAT + 1);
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
}
