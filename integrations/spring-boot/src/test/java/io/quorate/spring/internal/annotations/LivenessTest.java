package io.quorate.spring.internal.annotations;

import static io.quorate.spring.internal.annotations.BareApplication.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import io.quorate.shard.ShardOwner;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.LeaderOnly;
import io.quorate.testing.junit.VirtualEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;

/** An application that reports that it is broken gets no work. */
final class LivenessTest {

    private static final List<Boolean> ALL = List.of(true, true, true, true, true);
    private static final List<Boolean> NONE = List.of(false, false, false, false, false);

    static class Work {
        @LeaderOnly("billing")
        void bill() {}
    }

    static class Report {
        @ClusterScheduled(name = "report", cron = "0 0 3 29 2 *", zone = "UTC")
        void write() {}
    }

    private final VirtualEnsemble ensemble = VirtualEnsemble.start(1);
    private final BareApplication first = application();
    private final BareApplication second = application();

    @AfterEach
    void close() {
        // The applications stay open: closing them would wait for virtual time to pass.
        ensemble.close();
    }

    private static BareApplication application() {
        BareApplication shop = new BareApplication(Work.class);
        shop.registerBean(LeaderLatch.class, () -> shop.quorate().leaderLatch("latch"));
        shop.registerBean(
                LeaderElection.class,
                () -> LeaderElection.builder("election")
                        .asyncTask(LivenessTest::untilStop)
                        .build(shop.quorate()));
        shop.registerBean(
                ShardOwner.class,
                () -> ShardOwner.builder("shards", 1)
                        .asyncTask(LivenessTest::untilStop)
                        .build(shop.quorate()));
        shop.registerBean(
                ScheduledJob.class,
                () -> ScheduledJob.builder("job", after -> Optional.empty())
                        .asyncTask(LivenessTest::untilStop)
                        .build(shop.quorate()));
        return shop;
    }

    private static CompletableFuture<Void> untilStop(Leadership term) {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        term.onStop(() -> stopped.complete(null));
        return stopped;
    }

    private List<Boolean> workOf(BareApplication shop) {
        ensemble.clock().advance(Duration.ofSeconds(15));
        return List.of(
                shop.current().leads("billing"),
                shop.getBean(LeaderLatch.class).hasLeadership(),
                shop.getBean(LeaderElection.class).hasLeadership(),
                shop.getBean(ShardOwner.class).shard(0).isPresent(),
                shop.getBean(ScheduledJob.class).leadership().isPresent());
    }

    @Test
    void brokenInstanceGetsNoWorkUntilItIsCorrect() {
        assertThat(workOf(first.startedOn(ensemble.client("first")))).isEqualTo(ALL);
        assertThat(workOf(second.startedOn(ensemble.client("second")))).isEqualTo(NONE);
        AvailabilityChangeEvent.publish(first, ReadinessState.REFUSING_TRAFFIC);
        assertThat(workOf(first)).isEqualTo(ALL);
        for (int round = 0; round < 3; round++) {
            AvailabilityChangeEvent.publish(first, LivenessState.BROKEN);
            assertThat(workOf(first)).isEqualTo(NONE);
            assertThat(workOf(second)).isEqualTo(ALL);

            AvailabilityChangeEvent.publish(first, LivenessState.CORRECT);
            assertThat(workOf(first)).isEqualTo(NONE);
            AvailabilityChangeEvent.publish(first, LivenessState.BROKEN);
            AvailabilityChangeEvent.publish(second, LivenessState.BROKEN);
            assertThat(workOf(first)).as("a follower that broke").isEqualTo(NONE);
            assertThat(workOf(second)).as("the last instance").isEqualTo(NONE);

            AvailabilityChangeEvent.publish(first, LivenessState.CORRECT);
            assertThat(workOf(first)).isEqualTo(ALL);
            AvailabilityChangeEvent.publish(second, LivenessState.CORRECT);
            AvailabilityChangeEvent.publish(second, LivenessState.BROKEN);
            AvailabilityChangeEvent.publish(second, LivenessState.CORRECT);
            assertThat(workOf(second)).isEqualTo(NONE);
        }
    }

    @Test
    void instanceThatBreaksDuringItsStartGetsNoWork() {
        first.registerBean(
                SmartInitializingSingleton.class,
                () -> () -> AvailabilityChangeEvent.publish(first, LivenessState.BROKEN));
        assertThat(workOf(first.startedOn(ensemble.client("first")))).isEqualTo(NONE);
        AvailabilityChangeEvent.publish(first, LivenessState.CORRECT);
        assertThat(workOf(first)).isEqualTo(ALL);
    }

    @Test
    void annotatedJobLeavesItsQueue() {
        try (BareApplication shop = new BareApplication(Report.class).started()) {
            WaitQueue queue = WaitQueue.builder("report", RecipeKeys.of(RecipeRoots.JOB_QUEUES, "report"))
                    .build(shop.quorate().context());
            Callable<Boolean> isEmpty = () ->
                    shop.quorate().context().call(queue::list).get().holders().isEmpty();
            eventually(() -> !isEmpty.call());
            AvailabilityChangeEvent.publish(shop, LivenessState.BROKEN);
            eventually(isEmpty);
            AvailabilityChangeEvent.publish(shop, LivenessState.CORRECT);
            eventually(() -> !isEmpty.call());
        }
    }
}
