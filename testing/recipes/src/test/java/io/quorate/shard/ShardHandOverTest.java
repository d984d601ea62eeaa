package io.quorate.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.shard.testing.ServiceLog.Service;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** An owner serves a shard until the next owner is ready, and closes as soon as it can. */
final class ShardHandOverTest extends ShardsOnModel {

    @Test
    void closingOwnerServesUntilTheNextOneIsReady() {
        ShardOwner a = host("a").start(2);
        ShardHost b = host("b");
        b.start(2);
        b.delayClaims();

        CompletableFuture<Void> closed = a.closeAsync();
        pass(2_000);
        assertThat(log.servedBy("a")).hasSize(1);

        b.resume();
        pass(100);
        assertThat(log.servedBy("b")).hasSize(2);
        assertThat(closed).isDone();
    }

    @Test
    void closingOwnerWaitsNoLongerThanTheCloseTimeout() {
        ShardOwner a = host("a").start(2);
        ShardHost b = host("b");
        b.start(2);
        b.delayClaims();

        CompletableFuture<Void> closed = a.closeAsync();
        pass(9_900);
        assertThat(closed).isNotDone();
        pass(200);
        assertThat(closed).isDone();
    }

    @Test
    void ownersThatCloseTogetherDoNotWaitForEachOther() {
        ShardOwner a = host("a").start(2);
        ShardOwner b = host("b").start(2);

        CompletableFuture<Void> closed = CompletableFuture.allOf(a.closeAsync(), b.closeAsync());
        pass(500);

        assertThat(closed).isDone();
    }

    @Test
    void closingOwnerTakesNoShardWithItsNextSession() {
        ShardHost a = host("a");
        CompletableFuture<Void> closed = a.startSlow(4).closeAsync();
        pass(100);
        // One task delays the close. The other shards are free.
        stopping().stream().skip(1).forEach(run -> run.end());
        pass(100);

        fixture().expire(session(a.client));
        host("b").start(4);
        pass(5_000);
        log.obey();
        pass(2_000);

        assertThat(log.all()).filteredOn(run -> run.instance().equals("a")).hasSize(4);
        assertThat(closed).isDone();
    }

    @Test
    void ownerDoesNotWaitForInstancesThatTakeNoShards() {
        ShardOwner a = host("a").start(2);
        host("misconfigured").start(3);
        ShardHost refused = host("refused");
        refused.start(2);
        refused.refuseWatch();
        pass(100);

        CompletableFuture<Void> closed = a.closeAsync();
        pass(100);

        assertThat(closed).isDone();
    }

    @Test
    void shardThatReturnsDuringItsHandOverIsServedAgain() {
        host("a").start(20, builder -> builder.asyncTask(log.task("a", false)).weight(19));
        ShardOwner b = host("b").start(20);
        assertThat(stopping()).hasSize(1);

        CompletableFuture<Void> closed = b.closeAsync();
        pass(1_000);
        assertThat(closed).as("b does not wait for a shard that it never had").isDone();

        log.obey();
        pass(100);
        assertThat(stopping()).isEmpty();
        assertThat(log.servedBy("a")).hasSize(20);
    }

    @Test
    void atMostATenthOfTheShardsMoveAtOnce() {
        host("a").startSlow(20);
        host("b").start(20);
        pass(2_000);
        assertThat(stopping()).hasSize(2);

        stopping().get(0).end();
        pass(1_000);
        assertThat(log.servedBy("b")).hasSize(1);
        assertThat(stopping()).hasSize(2);
    }

    @Test
    void shortConnectionLossStopsNoTask() {
        host("a").start(2);
        fixture().killLeader();
        pass(5_000);

        assertThat(log.all()).hasSize(2).noneMatch(Service::isStopped);
    }

    @Test
    void closeWaitsOnAThreadThatOnceBeganAnAsyncTask() {
        ShardOwner a = host("a").startSlow(1);
        time().after(Duration.ofSeconds(1), log::obey);

        a.close();

        assertThat(latest(0).hasEnded()).isTrue();
    }

    @Test
    void closedOwnersLeaveNoListenerOnTheSession() {
        ShardHost a = host("a");
        await(a.start(1).closeAsync());
        int ofTheClient = a.sessionListeners.size();

        await(a.start(1).closeAsync());

        assertThat(a.sessionListeners).hasSize(ofTheClient);
    }
}
