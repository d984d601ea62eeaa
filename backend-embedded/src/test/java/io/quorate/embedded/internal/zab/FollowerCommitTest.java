package io.quorate.embedded.internal.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower commits as soon as it knows that the leader's disk and its own have a record. */
class FollowerCommitTest {

    private static final LogRecord FIRST = Bench.record(1, 1, 0, RecordType.NEWLEADER);
    private static final LogRecord SECOND = Bench.record(1, 2, FIRST.hash(), RecordType.TXN);

    /** Returns a leader with two followers that has proposed record 2. Member 1 may have lost its disk. */
    private static Bench leader(boolean firstVotes) {
        Bench bench = Bench.leader(Bench.BLANK)
                .receive(2, new Message.FollowerInfo(0, true, 0, Bench.FORMAT))
                .receive(1, new Message.FollowerInfo(0, firstVotes, 0, Bench.FORMAT))
                .promiseDurable(1, 3, 7)
                .receive(2, new Message.AckEpoch(1, true, History.EMPTY))
                .receive(1, new Message.AckEpoch(1, firstVotes, History.EMPTY))
                .durableThrough(1);
        List.of(2, 1).forEach(member -> bench.receive(member, new Message.Ack(1, 1)));
        return bench.propose(1).clear();
    }

    private static Bench leader() {
        return leader(true);
    }

    private static Bench follower() {
        return Bench.establishedFollower().receive(3, Bench.proposal(SECOND, 1)).clear();
    }

    private static String send(int member, Message message) {
        return "send " + member + " " + message;
    }

    @Test
    void leaderAcknowledgesItsDurableCopyOnce() {
        Bench bench = leader().durableThrough(2).ticks(1);
        assertThat(bench.effects.lines).containsExactly(send(1, new Message.Ack(1, 2)), send(2, new Message.Ack(1, 2)));
    }

    @Test
    void leaderSendsNoAckToAMemberWithoutAVote() {
        Bench bench = leader(false).durableThrough(2);
        assertThat(bench.effects.lines).containsExactly(send(2, new Message.Ack(1, 2)));
    }

    @Test
    void leaderSendsNoAckForARecordThatItCanCommit() {
        Bench bench = leader().receive(2, new Message.Ack(1, 2)).durableThrough(2);
        assertThat(bench.effects.sent).containsExactly(new Message.Commit(1, 2), new Message.Commit(1, 2));
    }

    /** A follower with a slow disk must not wait for its own copy. */
    @Test
    void onlyTheSlowerFollowerGetsACommit() {
        Bench bench = leader().durableThrough(2).clear().receive(2, new Message.Ack(1, 2));
        assertThat(bench.effects.lines).containsExactly("apply 2..2", send(1, new Message.Commit(1, 2)));
    }

    @Test
    void readWaitsForRecordsThatTheLeaderAcknowledged() {
        Bench bench = leader();
        assertThat(bench.peer.readIndex()).isEqualTo(1);
        bench.durableThrough(2).step(new Event.BeginRound(9)).receive(1, new Message.Pong(1, 1));
        assertThat(bench.peer.commitIndex()).isEqualTo(1);
        assertThat(bench.effects.lines).contains("confirmed 9 2");
    }

    /** The follower that has committed the first change may have reported its success to the same caller. */
    @Test
    void changeWaitsForOneThatAFollowerMayHaveCommitted() {
        Event first = new Event.ChangeMembers(1, new MemberChange(MemberChange.Kind.OBSERVE, 4, "host:4", ""));
        Event second = new Event.ChangeMembers(2, new MemberChange(MemberChange.Kind.OBSERVE, 5, "host:5", ""));
        Bench bench = leader().step(first).clear().step(second);
        assertThat(bench.effects.lines).isEmpty();

        bench.durableThrough(3).clear().step(second);
        assertThat(bench.effects.lines).isEmpty();

        bench.receive(2, new Message.Ack(1, 3)).step(second);
        assertThat(bench.effects.has("append [MEMBERS(1,4)")).isTrue();
    }

    @Test
    void followerCommitsWhenItsOwnCopyComesSecond() {
        Bench bench = follower().receive(3, new Message.Ack(1, 2));
        assertThat(bench.effects.lines).isEmpty();
        assertThat(bench.durableThrough(2).effects.lines).containsExactly(send(3, new Message.Ack(1, 2)), "apply 2..2");
    }

    @Test
    void followerCommitsWhenTheLeadersCopyComesSecond() {
        Bench bench = follower().durableThrough(2);
        assertThat(bench.peer.commitIndex()).isEqualTo(1);
        assertThat(bench.clear().receive(3, new Message.Ack(1, 2)).effects.lines)
                .containsExactly("apply 2..2");
    }

    @Test
    void followerRefusesAnAckAfterTheEndOfItsLog() {
        Bench bench = follower().receive(3, new Message.Ack(1, 3));
        assertThat(bench.effects.has("close 3 protocol error")).isTrue();
    }

    @Test
    void followerRefusesAnAckOfAnotherFollower() {
        Bench bench = follower().durableThrough(2).receive(2, new Message.Ack(1, 2));
        assertThat(bench.effects.has("close 2 protocol error")).isTrue();
        assertThat(bench.peer.commitIndex()).isEqualTo(1);
    }
}
