package io.quorate.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Commit;
import io.quorate.recipe.RecipeState;
import io.quorate.shard.testing.ServiceLog.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the members write a plan, and how they react to one that they did not expect. */
final class ShardPlanningTest extends ShardsOnModel {

    @Test
    void eachMemberWaits200MillisForEachEarlierOneToPlan() {
        for (String name : List.of("a", "b")) {
            ShardHost stuck = host(name);
            stuck.commits = new CompletableFuture<>();
            stuck.start(3);
        }
        host("c").start(3);

        pass(250);
        assertThat(log.all()).isEmpty();
        pass(150);
        assertThat(log.all()).hasSize(3);
    }

    @Test
    void refusedPlanIsWrittenAgainAfterHalfASecond() {
        ShardHost a = host("a");
        a.start(1);
        pass(1_000);
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        a.commits = answer;
        fixture().deleteRaw(PLAN);
        pass(100);
        int refused = a.commitCount;

        a.commits = CompletableFuture.completedFuture(true);
        answer.completeExceptionally(overloaded());

        pass(450);
        assertThat(a.commitCount).isEqualTo(refused);
        pass(100);
        assertThat(a.commitCount).isEqualTo(refused + 1);
    }

    @Test
    void ownerStopsWhenThePlanGetsAnotherNumberOfShards() {
        ShardHost host = host("a");
        ShardOwner a = host.start(2);

        await(session(host.client)
                .commit(Commit.builder()
                        .update(PLAN, new Plan(3, List.of()).format())
                        .build()));
        pass(100);

        assertThat(a.state()).isEqualTo(RecipeState.FAILED);
        assertThat(log.all()).allMatch(Service::hasEnded);
    }

    @Test
    void deletedPlanIsRebuiltForTwoOwnersOnOneClient() {
        ShardHost a = host("a");
        ShardOwner first = a.start(2);
        ShardOwner second = a.start(2);

        fixture().deleteRaw(PLAN);
        pass(1_000);
        int commits = a.commitCount;
        pass(1_000);

        assertThat(List.of(first, second)).allMatch(owner -> owner.shards().size() == 1);
        assertThat(a.commitCount).isEqualTo(commits);
    }

    @Test
    void reservationResumesWhenAMisconfiguredRestartEnds() {
        host("early").start(3, builder -> builder.returnGrace(Duration.ofMinutes(1)));
        ShardOwner old = host("a").start(3, builder -> builder.returnGrace(Duration.ofMinutes(1)));
        ShardOwner b = host("b").start(2);
        await(old.closeAsync());
        await(clients().get(0).closeAsync());

        List<ShardOwner> restarts = List.of(host("early").start(2), host("a").start(2));
        restarts.forEach(owner -> await(owner.closeAsync()));
        pass(10_000);

        assertThat(b.state()).as("the old number of shards is still reserved").isEqualTo(RecipeState.FAILED);
    }

    /** The remainder follows the other services until the join has settled: for 500 ms, or while shards move. */
    @ParameterizedTest
    @CsvSource({"0, 200, 2", "0, 2000, 1", "2000, 200, 2", "2000, 1200, 2", "2000, 4000, 1"})
    void otherServicesMoveShardsOnlyUntilAJoinSettles(int handOverMillis, int loadMillis, int shardsOfB) {
        ShardHost a = host("a");
        a.startSlow(3);
        pass(1_000);
        List<Service> movingAtOnce = new ArrayList<>();
        time().after(Duration.ofMillis(loadMillis), () -> loadElsewhere(a, "a"));
        time().after(Duration.ofMillis(handOverMillis), () -> {
            movingAtOnce.addAll(stopping());
            log.obey();
        });

        host("b").start(3);
        pass(5_000);
        // This instance gets no shards, but makes the others plan again.
        host("misconfigured").start(4);
        pass(1_000);

        assertThat(log.servedBy("b")).hasSize(shardsOfB);
        assertThat(movingAtOnce).hasSizeLessThanOrEqualTo(1);
    }

    @Test
    void joinMovesAtMostThreeShardsForOtherServices() {
        ShardHost a = host("a");
        a.start(1);
        pass(1_000);
        loadElsewhere(a, "a");

        host("b").start(1);
        for (int i = 0; i < 50; i++) {
            loadElsewhere(a, latest(0).instance());
            pass(100);
        }

        assertThat(log.all()).extracting(Service::instance).containsExactly("a", "b", "a", "b");
    }

    @Test
    void loadCountsOnlyOtherServicesThatAreOpen() {
        ShardHost a = host("a");
        ShardOwner owner = a.start(3);
        ShardMember member = new ShardMember(1, session(a.client).id(), "a", 3, 1, Duration.ZERO, 0, Set.of());
        assertThat(loads(a).outside("orders", List.of(member)).applyAsInt(member))
                .isEqualTo(3);
        assertThat(loads(a).outside(NAME, List.of(member)).applyAsInt(member)).isZero();

        await(owner.closeAsync());

        assertThat(loads(a).outside("orders", List.of(member)).applyAsInt(member))
                .isZero();
    }

    /** Lets a planner see another service, whose only shard belongs to the given instance. */
    private static void loadElsewhere(ShardHost planner, String instance) {
        Plan plan = new Plan(1, List.of(new Plan.Slot(instance, 1, Duration.ZERO, List.of(0), 0)));
        loads(planner).put("orders", plan, List.of());
    }

    private static ShardLoads loads(ShardHost host) {
        return host.client.context().shared(ShardLoads.class, context -> new ShardLoads());
    }
}
