package io.quorate.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.SessionId;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The plan of shards is fair, and moves no shard without need. */
class BalanceTest {

    private static final int ALL = Integer.MAX_VALUE;

    private long lastJoined;

    private ShardMember member(String name, int weight) {
        long joined = ++lastJoined;
        return new ShardMember(joined, new SessionId(joined), name, 0, weight, Duration.ZERO, Long.MAX_VALUE, Set.of());
    }

    private List<ShardMember> members(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> member("m" + i, 1))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static Plan next(Plan before, List<ShardMember> present, Set<Long> expired, int maxMoves) {
        return Balance.next(before, present, expired, maxMoves, member -> 0);
    }

    private static Plan planned(int shards, List<ShardMember> members) {
        return next(new Plan(shards, List.of()), members, Set.of(), ALL);
    }

    private static Map<Integer, Long> owners(Plan plan) {
        Map<Integer, Long> owners = new HashMap<>();
        plan.slots()
                .forEach(slot -> slot.owned()
                        .forEach(shard -> assertThat(owners.put(shard, slot.member()))
                                .as("another member of shard %s", shard)
                                .isNull()));
        return owners;
    }

    private static long moved(Plan before, Plan after) {
        Map<Integer, Long> now = owners(after);
        return owners(before).entrySet().stream()
                .filter(owner -> !owner.getValue().equals(now.get(owner.getKey())))
                .count();
    }

    private static List<Integer> sizes(Plan plan) {
        return plan.slots().stream().map(slot -> slot.owned().size()).toList();
    }

    @Test
    void restartedMemberTakesThePlaceOfItsPredecessor() {
        List<ShardMember> members = members(10);
        Plan before = planned(1000, members);
        Plan plan = before;
        for (int i = 0; i < members.size(); i++) {
            String name = members.remove(0).name();
            plan = next(plan, members, Set.of(), ALL);
            assertThat(owners(plan)).isEqualTo(owners(before));
            members.add(member(name, 1));
            plan = next(plan, members, Set.of(), ALL);
            for (Plan.Slot slot : plan.slots()) {
                assertThat(slot.owned())
                        .isEqualTo(before.slots().stream()
                                .filter(old -> old.name().equals(slot.name()))
                                .findFirst()
                                .orElseThrow()
                                .owned());
            }
            before = plan;
        }
    }

    @Test
    void absentMemberGetsNoFurtherShards() {
        List<ShardMember> members = members(3);
        Plan before = planned(90, members);
        ShardMember absent = members.remove(0);
        ShardMember leaver = members.remove(0);

        Plan after = next(before, members, Set.of(leaver.joined()), ALL);

        assertThat(after.slotOf(absent.joined()).orElseThrow().owned()).hasSize(30);
        assertThat(after.slotOf(members.get(0).joined()).orElseThrow().owned()).hasSize(60);
    }

    @Test
    void limitHoldsForShardsThatHaveAnOwner() {
        List<ShardMember> members = members(2);
        Plan plan = planned(100, members);
        members.add(member("new", 1));

        int steps = 0;
        for (Plan next = next(plan, members, Set.of(), 10);
                !next.equals(plan);
                next = next(plan, members, Set.of(), 10)) {
            assertThat(moved(plan, next)).isLessThanOrEqualTo(10);
            plan = next;
            steps++;
        }
        assertThat(steps).isEqualTo(4);
        assertThat(sizes(plan)).containsOnly(33, 34);

        assertThat(sizes(next(plan, members.subList(0, 1), Set.of(2L, 3L), 0)))
                .as("shards without an owner")
                .containsExactly(100);
    }

    @Test
    void membersGetSharesByTheirWeights() {
        List<ShardMember> members = List.of(member("small", 1), member("large", 3), member("leaving", 0));

        assertThat(sizes(planned(100, members))).containsExactly(25, 75, 0);
        assertThat(sizes(planned(100, members.subList(2, 3))))
                .as("no member takes shards")
                .containsExactly(0);
    }

    /**
     * After each of many random changes, the shards are shared fairly, none is lost, and no more of them move than have
     * to.
     */
    @Test
    @Gate
    void randomChangesKeepTheBalanceWithTheFewestMoves() {
        Random random = new Random(7);
        for (int round = 0; round < 200; round++) {
            int shards = 1 + random.nextInt(300);
            List<ShardMember> members = members(1 + random.nextInt(12));
            Plan plan = planned(shards, members);
            for (int step = 0; step < 20; step++) {
                Set<Long> gone = Set.of();
                if (random.nextBoolean() && members.size() > 1) {
                    gone = Set.of(members.remove(random.nextInt(members.size())).joined());
                } else {
                    members.add(member("n" + random.nextInt(1000), 1));
                }
                Plan next = next(plan, members, gone, ALL);
                List<Integer> sizes = sizes(next);
                assertThat(owners(next)).hasSize(shards);
                assertThat(sizes)
                        .allSatisfy(size ->
                                assertThat(size).isBetween(shards / members.size(), (shards - 1) / members.size() + 1));
                Set<Long> left = gone;
                int orphans = plan.slots().stream()
                        .filter(slot -> left.contains(slot.member()))
                        .mapToInt(slot -> slot.owned().size())
                        .sum();
                int newcomer = gone.isEmpty() ? sizes.get(sizes.size() - 1) : 0;
                assertThat(moved(plan, next)).isEqualTo(orphans + newcomer);
                assertThat(next(next, members, Set.of(), ALL)).isEqualTo(next);
                assertThat(Plan.parse(next.format())).isEqualTo(next);
                plan = next;
            }
        }
    }

    @Test
    void declinedShardsSettleAndNoneIsLost() {
        Random random = new Random(11);
        for (int round = 0; round < 2_000; round++) {
            int shards = 1 + random.nextInt(12);
            List<ShardMember> members = members(1 + random.nextInt(5));
            Plan before = planned(shards, members);
            members.replaceAll(member -> declining(
                    member,
                    random.nextInt(3),
                    random.ints(random.nextInt(4), 0, shards).boxed().collect(Collectors.toSet())));

            Plan after = next(before, members, Set.of(), ALL);

            assertThat(owners(after)).hasSize(shards);
            assertThat(next(after, members, Set.of(), ALL)).isEqualTo(after);
            if (members.stream()
                    .anyMatch(member -> member.weight() > 0 && member.declined().isEmpty())) {
                assertThat(members)
                        .allMatch(member -> after.slotOf(member.joined()).orElseThrow().owned().stream()
                                .noneMatch(shard -> member.weight() == 0
                                        || member.declined().contains(shard)));
            }
        }
    }

    @Test
    void shardThatThreeDeclineMovesOnlyToAHealthyMember() {
        List<ShardMember> members = members(4);
        Plan before = planned(4, members);
        for (int i = 0; i < 4; i++) {
            members.set(i, declining(members.get(i), 1, i < 3 ? Set.of(0) : Set.of(1)));
        }
        assertThat(owners(next(before, members, Set.of(), ALL)).get(0))
                .isEqualTo(members.get(0).joined());

        members.set(3, declining(members.get(3), 1, Set.of()));
        assertThat(owners(next(before, members, Set.of(), ALL)).get(0))
                .isEqualTo(members.get(3).joined());
    }

    @Test
    void declinedShardStaysReservedForAnAbsentMember() {
        List<ShardMember> members = members(3);
        Plan before = planned(3, members);
        ShardMember absent = members.remove(0);
        members.set(0, declining(members.get(0), 1, Set.of(0)));

        assertThat(owners(next(before, members, Set.of(), ALL)).get(0)).isEqualTo(absent.joined());
    }

    private static ShardMember declining(ShardMember member, int weight, Set<Integer> declined) {
        return new ShardMember(member.joined(), member.session(), member.name(), 0, weight, Duration.ZERO, 0, declined);
    }

    @Test
    void damagedPlanIsRefused() {
        for (String text : List.of(
                "something else",
                "quorate shards 2\nshards=2\n",
                "quorate shards 1\n",
                "quorate shards 1\nshards=2\nmember0=a\t1\t0\t0-2\n",
                "quorate shards 1\nshards=2\nmember0=a\t1\t0\t0\nmember1=b\t2\t0\t0-1\n",
                "quorate shards 1\nshards=2\nmember0=a\t1\t0\n")) {
            assertThatThrownBy(() -> Plan.parse(Bytes.utf8(text)))
                    .as(text)
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }
}
