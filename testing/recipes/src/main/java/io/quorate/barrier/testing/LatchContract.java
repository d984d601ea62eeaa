package io.quorate.barrier.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.spi.testing.FaultKind;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Contract of latches, for every backend.
 *
 * <p>A backend's test module extends this class and supplies a fixture. Tests with blocking calls are skipped on a
 * backend in virtual time, where no thread could let time pass meanwhile.
 */
public abstract class LatchContract extends RecipeContract {

    private static final String NAME = "import/7";
    private static final Key KEY = Key.of("/latches/import~/7");

    // ---- counting

    @Test
    void latchOpensWhenAllPartsAreCounted() {
        DistributedCountDownLatch ana = latch("ana", 3);
        DistributedCountDownLatch ben = latch("ben", 3);
        CompletableFuture<Void> open = latch("waiter", 3).awaitAsync();

        await(ana.countDownAsync("part-1"));
        await(ben.countDownAsync("part-2"));
        assertThat(await(ana.getCountAsync())).isOne();
        assertThat(open).isNotDone();
        await(ben.countDownAsync("part-3"));

        await(open);
        assertThat(await(ana.getCountAsync())).isZero();
        assertThat(await(ana.countedPartsAsync())).containsExactly("part-1", "part-2", "part-3");
        await(ana.awaitAsync());
    }

    @Test
    void partCountsOnce() {
        DistributedCountDownLatch ana = latch("ana", 2);
        DistributedCountDownLatch ben = latch("ben", 2);
        List<CompletableFuture<Void>> counting =
                List.of(ana.countDownAsync("part-1"), ben.countDownAsync("part-1"), ana.countDownAsync("part-1"));

        counting.forEach(this::await);

        assertThat(await(ana.getCountAsync())).isOne();
    }

    @Test
    void partsSurviveTheirClient() {
        Quorate client = open("ana");
        await(DistributedCountDownLatch.of(client, NAME, 2).countDownAsync("part-1"));
        await(client.closeAsync());

        assertThat(await(latch("ana", 2).countedPartsAsync())).containsExactly("part-1");
    }

    @Test
    void badInputIsRefusedBeforeAnythingIsSent() {
        Quorate client = open("ana");
        DistributedCountDownLatch latch = DistributedCountDownLatch.of(client, NAME, 2);

        assertThatThrownBy(() -> latch.countDownAsync("a/b")).isInstanceOf(InvalidKeyException.class);
        assertThatThrownBy(() -> latch.countDownAsync("")).isInstanceOf(InvalidKeyException.class);
        assertThatThrownBy(() -> DistributedCountDownLatch.of(client, NAME, 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("1 to 100");
        assertThatThrownBy(() -> DistributedCountDownLatch.of(client, NAME, DistributedCountDownLatch.MAX_PARTS + 1))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(await(latch.getCountAsync())).isEqualTo(2);
    }

    // ---- resetting

    /** A client that knows of the reset must not find the latch open, whichever member or server it asks. */
    @Test
    void resetLatchIsClosedForAll() {
        DistributedCountDownLatch ana = latch("ana", 2);
        DistributedCountDownLatch ben = latch("ben", 2);
        for (int round = 0; round < 3; round++) {
            await(ana.countDownAsync("part-1"));
            await(ana.countDownAsync("part-2"));
            await(ben.awaitAsync());
            await(ana.resetAsync());

            CompletableFuture<Void> open = ben.awaitAsync();
            assertThat(await(ben.getCountAsync())).isEqualTo(2);
            assertThat(open).isNotDone();

            await(ben.countDownAsync("part-1"));
            assertThat(open).isNotDone();
            await(ben.countDownAsync("part-2"));
            await(open);
            await(ben.resetAsync());
        }
        await(ana.resetAsync());
        assertThat(await(session(clients().get(0)).get(KEY, io.quorate.spi.Read.LATEST)))
                .as("nothing is left")
                .isEmpty();
    }

    @Test
    void resetRemovesMorePartsThanACommitCanDelete() {
        DistributedCountDownLatch latch = latch("ana", 1);
        CompletableFuture<?>[] counting = new CompletableFuture<?>[DistributedCountDownLatch.MAX_PARTS + 50];
        for (int i = 0; i < counting.length; i++) {
            counting[i] = latch.countDownAsync("part-" + i);
        }
        await(CompletableFuture.allOf(counting));

        await(latch.resetAsync());

        assertThat(await(latch.countedPartsAsync())).isEmpty();
    }

    // ---- faults

    @Test
    void partWithLostReplyIsCounted() {
        fixture().require(FaultKind.LOSE_REPLY);
        Quorate client = open("ana");
        DistributedCountDownLatch latch = DistributedCountDownLatch.of(client, NAME, 2);
        await(latch.countDownAsync("part-1"));
        fixture().loseNextReply(session(client));

        await(latch.countDownAsync("part-2"));

        await(latch.awaitAsync());
    }

    @Test
    void waiterSurvivesTheEndOfItsSession() {
        fixture().require(FaultKind.EXPIRE);
        Quorate client = open("waiter");
        CompletableFuture<Void> open =
                DistributedCountDownLatch.of(client, NAME, 2).awaitAsync();
        DistributedCountDownLatch ana = latch("ana", 2);
        await(ana.countDownAsync("part-1"));

        fixture().expire(session(client));
        await(ana.countDownAsync("part-2"));

        await(open);
    }

    @Test
    void deletedPartIsMissingAgain() {
        fixture().require(FaultKind.DELETE_RAW);
        DistributedCountDownLatch ana = latch("ana", 2);
        await(ana.countDownAsync("part-1"));
        CompletableFuture<Void> open = latch("waiter", 2).awaitAsync();

        fixture().deleteRaw(KEY);
        await(ana.countDownAsync("part-2"));
        assertThat(await(ana.getCountAsync())).isOne();
        assertThat(open).isNotDone();
        await(ana.countDownAsync("part-1"));

        await(open);
    }

    // ---- giving up

    @Test
    void waitingEndsInTimeAndSaysWhy() throws InterruptedException {
        DistributedCountDownLatch latch = latch("ana", 3);
        latch.countDown("part-1");

        assertThatThrownBy(() -> latch.await(Duration.ofMillis(100)))
                .isInstanceOf(TimeoutExceededException.class)
                .hasMessageContaining("100 ms");
        latch.countDown("part-2");
        latch.countDown("part-3");
        latch.await(Duration.ofSeconds(10));
        assertThat(latch.getCount()).isZero();
        latch.reset();
        assertThat(latch.getCount()).isEqualTo(3);
    }

    @Test
    void openLatchPassesWithZeroTimeout() throws InterruptedException {
        DistributedCountDownLatch gate = latch("ana", 1);
        assertThatThrownBy(() -> gate.await(Duration.ZERO))
                .isInstanceOf(TimeoutExceededException.class)
                .hasMessageContaining("1 of 1 parts are missing");

        latch("ben", 1).countDown("open");

        gate.await(Duration.ZERO);
    }

    @Test
    void cancelledOrClosedWaiterStops() {
        Quorate client = open("waiter");
        DistributedCountDownLatch latch = DistributedCountDownLatch.of(client, NAME, 2);
        latch.awaitAsync().cancel(false);
        CompletableFuture<Void> open = latch.awaitAsync();

        await(client.closeAsync());

        assertThatThrownBy(() -> await(open)).isInstanceOf(SessionClosedException.class);
        CompletableFuture<Void> late = latch.awaitAsync();
        assertThatThrownBy(() -> await(late)).isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(() -> await(latch.countDownAsync("part-1"))).hasMessageContaining("closed");
    }

    private DistributedCountDownLatch latch(String owner, int parts) {
        return DistributedCountDownLatch.of(open(owner), NAME, parts);
    }
}
