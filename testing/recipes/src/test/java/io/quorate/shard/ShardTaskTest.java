package io.quorate.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.AccessDeniedException;
import io.quorate.Quorate;
import io.quorate.lease.AsyncLeaseTask;
import io.quorate.recipe.RecipeState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How an owner reports the tasks that fail, return or hang. */
final class ShardTaskTest extends ShardsOnModel {

    private final IOException failure = new IOException("the disk is full");

    @Test
    void blockingTaskIsReportedAsFailingUntilItReturns() {
        AtomicBoolean isBroken = new AtomicBoolean(true);
        ShardOwner a = host("a")
                .start(
                        1,
                        builder -> builder.task(shard -> {
                            if (isBroken.get()) {
                                throw failure;
                            }
                        }));
        assertThat(a.failures()).containsEntry(0, failure);

        isBroken.set(false);
        pass(500);
        assertThat(a.failures()).isEmpty();
    }

    @Test
    void blockingTaskClosesItsOwnerWithoutWaitingForItself() {
        ShardHost host = host("a");
        CompletableFuture<ShardOwner> owner = new CompletableFuture<>();
        host.delayClaims();
        owner.complete(
                host.start(1, builder -> builder.task(shard -> owner.join().close())));

        host.resume();
        pass(100);

        assertThat(owner.join().state()).isEqualTo(RecipeState.CLOSED);
        assertThat(host.blockingWaits).isZero();
    }

    @Test
    void taskThatIsStoppedEarlyDoesNotClearAFailure() {
        ShardOwner a = host("a").start(1);
        latest(0).fail(failure);
        pass(300);

        latest(0).shard().stepDown();
        pass(300);

        assertThat(a.failures()).containsEntry(0, failure);
    }

    @ParameterizedTest
    @CsvSource({"500, ACTIVE", "1500, DEGRADED"})
    void evictedTaskIsAFailureOnlyWhileItIsOverdue(int millis, RecipeState meanwhile) {
        ShardHost host = host("a");
        ShardOwner a = host.startSlow(1);
        host.delayClaims();

        evict();
        pass(millis);
        assertThat(a.state()).isEqualTo(meanwhile);

        latest(0).end();
        pass(2_000);
        assertThat(a.state()).isEqualTo(RecipeState.ACTIVE);
    }

    @Test
    void abandonedTaskDoesNotMarkItsSuccessorAsOverdue() {
        ShardOwner a = host("a")
                .start(1, builder -> builder.asyncTask(log.task("a", false)).closeTimeout(Duration.ofMillis(200)));

        evict();
        pass(3_000);

        assertThat(a.forcedHandOvers()).isEqualTo(1);
        assertThat(a.state()).isEqualTo(RecipeState.ACTIVE);
    }

    @Test
    void deniedClaimIsReportedAtOnce() {
        AccessDeniedException denied = new AccessDeniedException("access is denied", null);
        ShardHost host = host("a");
        host.claims = CompletableFuture.failedFuture(denied);

        assertThat(host.start(1).failures()).containsEntry(0, denied);
    }

    @Test
    void longPauseEndsWhenTheOtherInstanceFailsToo() {
        Set<String> broken = new HashSet<>(Set.of("a"));
        for (String name : List.of("b", "a")) {
            AsyncLeaseTask<Shard> healthy = log.task(name, true);
            host(name)
                    .start(
                            2,
                            builder -> builder.asyncTask(shard -> broken.contains(name)
                                    ? CompletableFuture.failedFuture(failure)
                                    : healthy.run(shard)));
        }
        // The third pause of a lasts from about 90 to 210 seconds.
        pass(130_000);

        broken.clear();
        broken.add("b");
        List.of(latest(0), latest(1)).forEach(run -> run.fail(failure));
        pass(10_000);

        assertThat(log.servedBy("a")).hasSize(2);
    }

    private void evict() {
        Quorate operator = open("operator");
        try (var watcher = ShardOwner.watch(operator, NAME)) {
            ShardMap map = await(watcher.awaitAsync(each -> each.ownerOf("any").isPresent()));
            log.operatorDeletes();
            assertThat(await(operator.admin().evictAsync(map.ownerOf("any").orElseThrow())))
                    .isTrue();
        }
    }

    @Test
    void restartsBackOffIfEveryInstanceStepsDown() {
        List<Shard> runs = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            host(name)
                    .start(
                            1,
                            builder -> builder.task(shard -> {
                                runs.add(shard);
                                shard.stepDown();
                            }));
        }

        pass(120_000);

        assertThat(runs.size()).isBetween(12, 100);
    }

    @Test
    void stepDownAfterSomeWorkRestartsWithoutBackOff() {
        host("a").start(1);
        for (int runs = 2; runs < 6; runs++) {
            pass(1_500);
            latest(0).shard().stepDown();
            pass(180);
            assertThat(log.of(0)).hasSize(runs);
        }
    }

    @Test
    void ownerIsDegradedWhileItCannotWriteThePlan() {
        ShardHost host = host("a");
        Throwable refusal = overloaded();
        host.commits = CompletableFuture.failedFuture(refusal);
        ShardOwner a = host.start(1);
        assertThat(a.state()).isEqualTo(RecipeState.DEGRADED);
        assertThat(a.lastFailure()).contains(refusal);

        host("b").start(1);
        pass(2_000);

        assertThat(a.state()).isEqualTo(RecipeState.ACTIVE);
        assertThat(a.lastFailure()).isEmpty();
    }
}
