package io.quorate.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.SessionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which member gets a shard if the shares alone do not decide it. */
class BalanceChoiceTest {

    private final List<ShardMember> members = new ArrayList<>();
    private final List<Plan.Slot> slots = new ArrayList<>();

    @Test
    void declinedShardGoesToTheLeastLoadedMemberByWeight() {
        member("failing", 1, List.of(0), 0);
        member("small", 1, List.of());
        member("large", 4, List.of(1, 2));

        assertThat(owned(next(3, 0))).containsExactly(List.of(), List.of(), List.of(0, 1, 2));
    }

    @Test
    void shardsThatSeveralDeclineSpreadOverHealthyMembers() {
        member("a", 1, List.of(0, 1), 0, 1);
        member("b", 1, List.of(), 0, 1);
        member("c", 1, List.of());
        member("d", 1, List.of());

        assertThat(owned(next(2, 0))).containsExactly(List.of(), List.of(), List.of(0), List.of(1));
    }

    @Test
    void shardThatOneDeclinesCountsForItsNextOwner() {
        member("failing", 1, List.of(0), 0);
        member("b", 1, List.of(1));
        member("c", 1, List.of(2, 3, 4));

        assertThat(owned(next(5, 5))).containsExactly(List.of(), List.of(0, 1), List.of(2, 3, 4));
    }

    @Test
    void membersThatDeclineTheSameShardStillGetOthers() {
        member("a", 1, List.of(), 0);
        member("b", 1, List.of(), 0);
        member("c", 1, List.of(0, 1, 2, 3));

        assertThat(owned(next(4, 4))).containsExactly(List.of(3), List.of(2), List.of(0, 1));
    }

    @Test
    void memberNeverTakesAShardThatItDeclines() {
        member("a", 1, List.of(), 3);
        member("b", 1, List.of(0, 1, 2, 3), 0);

        assertThat(owned(next(4, 4))).containsExactly(List.of(0, 2), List.of(1, 3));
    }

    @Test
    void declinedShardThatDoesNotExistIsIgnored() {
        member("a", 1, List.of(0, 1), 2);

        assertThat(owned(next(2, 2))).containsExactly(List.of(0, 1));
    }

    @Test
    void remainderGoesToTheLargestFractionOfAShare() {
        member("small", 1, List.of());
        member("large", 4, List.of());

        assertThat(owned(next(4, 0))).extracting(List::size).containsExactly(1, 3);
    }

    @Test
    void remainderStaysWithTheMemberThatHandsOverMost() {
        member("a", 1, List.of(0, 1, 2));
        member("b", 1, List.of(3, 4, 5, 6));
        member("new", 1, List.of());

        assertThat(owned(next(7, 7))).extracting(List::size).containsExactly(2, 3, 2);
    }

    @Test
    void spreadMovesOneShardAtATime() {
        member("busy", 1, List.of(0, 1));
        member("busy too", 1, List.of(2, 3));
        member("c", 1, List.of(4));
        member("d", 1, List.of(5));

        assertThat(owned(spread(6))).extracting(List::size).containsExactly(2, 1, 2, 1);
    }

    @Test
    void spreadKeepsTheBalanceAndAvoidsFailingMembers() {
        member("busy", 2, List.of(0, 1));
        member("as many", 2, List.of(2, 3));
        member("lighter", 1, List.of(4));
        member("failing", 2, List.of(5), 0);

        assertThat(spread(6).slots()).isEqualTo(slots);
    }

    @Test
    void successorOfALeavingNamesakeGetsShardsAtOnce() {
        member("a", 0, List.of(0, 1));
        members.add(new ShardMember(2, new SessionId(2), "a", 0, 1, Duration.ZERO, 0, Set.of()));

        assertThat(owned(next(2, 2))).containsExactly(List.of(), List.of(0, 1));
    }

    @Test
    void planOfOver1000SlotsReservesOnlyThoseWithShards() {
        member("owner", 1, List.of(0));
        IntStream.range(1, 1_000).forEach(i -> member("idle" + i, 1, List.of()));
        members.clear();
        assertThat(next(1, 0).slots()).hasSize(1_000);

        member("one too many", 1, List.of());
        members.clear();
        assertThat(owned(next(1, 0))).containsExactly(List.of(0));
    }

    private void member(String name, int weight, List<Integer> owned, Integer... declined) {
        long joined = slots.size() + 1L;
        members.add(
                new ShardMember(joined, new SessionId(joined), name, 0, weight, Duration.ZERO, 0, Set.of(declined)));
        slots.add(new Plan.Slot(name, joined, Duration.ZERO, owned, 0));
    }

    private Plan next(int shards, int maxMoves) {
        return Balance.next(new Plan(shards, slots), members, Set.of(), maxMoves, member -> 0);
    }

    private Plan spread(int shards) {
        return Balance.spread(
                new Plan(shards, slots), members, member -> member.name().startsWith("busy") ? 5 : 0);
    }

    private static List<List<Integer>> owned(Plan plan) {
        return plan.slots().stream().map(Plan.Slot::owned).toList();
    }
}
