package io.quorate.barrier.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.barrier.Arrival;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.testing.FaultKind;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Contract of barriers and latches during restarts and deployments, for every backend. */
public abstract class BarrierDeploymentContract extends RecipeContract {

    private static final String NAME = "nightly/phase";
    private static final Key QUEUE = Key.of("/barriers/nightly~/phase");
    private static final Duration LONG = Duration.ofMinutes(5);

    @Test
    void partyThatRestartsCountsOnce() {
        List<Quorate> clients = List.of(open("ana"), open("ben"), open("cleo"));
        List<CompletableFuture<Arrival>> entering = new ArrayList<>();

        whileTheOldSessionLives("ana", () -> clients.forEach(client -> entering.add(arrive(client, 3))));

        leaveTogether(entering);
    }

    @Test
    void partyThatRestartsWithAnotherNumberIsNotRefused() {
        Quorate ana = open("ana");
        List<CompletableFuture<Arrival>> entering = new ArrayList<>();

        whileTheOldSessionLives("ana", () -> {
            entering.add(arrive(ana, 1));
            fixture().virtualTime().ifPresent(time -> time.advance(Duration.ofMillis(200)));
        });

        leaveTogether(entering);
    }

    /** Kills a process that waits for 3 parties, runs an action, and then ends the session of that process. */
    private void whileTheOldSessionLives(String owner, Runnable action) {
        fixture().require(FaultKind.HANG, FaultKind.EXPIRE);
        Quorate old = open(owner);
        Session killed = session(old);
        CompletableFuture<Arrival> waiting = arrive(old, 3);
        fixture().hang(killed);
        waiting.cancel(false);
        action.run();
        fixture().expire(killed);
        fixture().restore(killed);
    }

    /** Begins to enter, and waits until the ticket of the party is there. */
    private CompletableFuture<Arrival> arrive(Quorate client, int parties) {
        List<Key> known = children(client, QUEUE);
        CompletableFuture<Arrival> arrival =
                DistributedBarrier.of(client, NAME, parties).enterAsync(LONG);
        eventually(() -> arrival.isDone() || !known.containsAll(children(client, QUEUE)), "the party has arrived");
        return arrival;
    }

    @Tag("virtual-time")
    @Test
    void partyThatMissedAllChangesOfItsRoundLeavesIt() {
        Assumptions.assumeTrue(fixture().virtualTime().isPresent(), "needs virtual time");
        Quorate slow = open("ana", Duration.ofSeconds(10));
        Quorate ben = open("ben");
        CompletableFuture<Arrival> entering =
                DistributedBarrier.of(slow, NAME, 2).enterAsync(LONG);
        Arrival other = await(DistributedBarrier.of(ben, NAME, 2).enterAsync(LONG));
        CompletableFuture<Void> leaving = await(entering).leaveAsync(LONG);
        fixture().virtualTime().orElseThrow().advance(Duration.ofSeconds(1));
        Session paused = session(slow);
        fixture().cut(paused);

        await(other.leaveAsync(LONG));
        CompletableFuture<Arrival> next = DistributedBarrier.of(ben, NAME, 2).enterAsync(LONG);
        fixture().restore(paused);

        await(leaving);
        leaveTogether(List.of(next, DistributedBarrier.of(slow, NAME, 2).enterAsync(LONG)));
    }

    /** ZooKeeper removes empty containers only once a minute. */
    @Tag("virtual-time")
    @Test
    void unusedBarrierLeavesNothing() {
        Assumptions.assumeTrue(fixture().virtualTime().isPresent(), "needs virtual time");
        Quorate client = open("ana");

        leaveTogether(List.of(DistributedBarrier.of(client, NAME, 1).enterAsync(LONG)));

        eventually(() -> children(client, Key.of("/barriers")).isEmpty(), "the barrier is gone");
    }

    @Test
    void resetLatchLeavesNothing() {
        Quorate client = open("ana");
        DistributedCountDownLatch first = DistributedCountDownLatch.of(client, "import/eu/1", 1);
        DistributedCountDownLatch second = DistributedCountDownLatch.of(client, "import/eu/2", 1);
        await(first.countDownAsync("part"));
        await(second.countDownAsync("part"));

        await(first.resetAsync());
        assertThat(await(second.getCountAsync())).isZero();
        await(second.resetAsync());

        assertThat(children(client, Key.of("/latches"))).isEmpty();
    }

    @Test
    void eachReleaseWaitsForItsOwnNumberOfParts() {
        DistributedCountDownLatch before = DistributedCountDownLatch.of(open("old"), NAME, 2);
        DistributedCountDownLatch after = DistributedCountDownLatch.of(open("new"), NAME, 3);
        CompletableFuture<Void> open = after.awaitAsync();
        await(before.countDownAsync("part-1"));
        await(before.countDownAsync("part-2"));

        await(before.awaitAsync());
        assertThat(await(after.getCountAsync())).isOne();
        assertThat(open).isNotDone();

        await(after.countDownAsync("part-3"));
        await(open);
        assertThat(await(before.getCountAsync())).isZero();
    }

    private void leaveTogether(List<CompletableFuture<Arrival>> entering) {
        List<Arrival> arrivals = entering.stream().map(this::await).toList();
        arrivals.stream().map(arrival -> arrival.leaveAsync(LONG)).toList().forEach(this::await);
    }

    private List<Key> children(Quorate client, Key parent) {
        return await(session(client).list(parent, Listing.Content.KEYS, Read.LATEST))
                .keys();
    }
}
