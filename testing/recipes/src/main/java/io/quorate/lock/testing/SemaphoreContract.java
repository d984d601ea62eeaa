package io.quorate.lock.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.TooLargeException;
import io.quorate.lease.Contender;
import io.quorate.lease.LockLease;
import io.quorate.lease.QueueView;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.spi.testing.FaultKind;
import io.quorate.spi.testing.OneThread;
import io.quorate.testing.RecipeContract;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Contract of semaphores, for every backend. */
public abstract class SemaphoreContract extends RecipeContract {

    private static final String NAME = "jobs/nightly";
    private static final Key DATA = Key.of("/data/jobs");

    @Test
    void smallRequestDoesNotOvertakeALargeOne() {
        Quorate a = open("a");
        LockLease small = await(take(a, 4, 1));
        CompletableFuture<LockLease> large = take(open("b"), 4, 4);
        awaitContenders(a, 2);
        CompletableFuture<LockLease> behind = take(open("c"), 4, 1);
        awaitContenders(a, 3);
        assertThat(behind).as("three permits are free, but it may not overtake").isNotDone();

        await(small.closeAsync());
        LockLease whole = await(large);
        assertThat(behind).isNotDone();
        await(whole.closeAsync());
        assertThat(await(behind).isHeld()).isTrue();
    }

    @Test
    void oneReleaseLetsInAsManyAsFit() {
        Quorate a = open("a");
        LockLease whole = await(take(a, 5, 5));
        List<CompletableFuture<LockLease>> waiting = new ArrayList<>();
        int[] weights = {2, 2, 1, 1};
        for (int i = 0; i < weights.length; i++) {
            waiting.add(take(open("w" + i), 5, weights[i]));
            awaitContenders(a, i + 2);
        }

        await(whole.closeAsync());

        LockLease first = await(waiting.get(0));
        await(waiting.get(1));
        await(waiting.get(2));
        assertThat(waiting.get(3)).isNotDone();
        await(first.closeAsync());
        assertThat(await(waiting.get(3)).isHeld()).isTrue();
    }

    @Test
    void heldPermitsNeverExceedTheLimitAndAllWaitersAreServed() {
        int permits = 4;
        AtomicInteger held = new AtomicInteger();
        List<String> violations = new CopyOnWriteArrayList<>();
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Quorate client = open("client-" + i);
            for (int round = 0; round < 6; round++) {
                int weight = 1 + (i + round) % permits;
                all.add(take(client, permits, weight).thenCompose(lease -> {
                    int now = held.addAndGet(weight);
                    if (now > permits) {
                        violations.add(now + " permits of " + permits + " are held");
                    }
                    return client.context()
                            .session()
                            .thenCompose(session -> session.get(DATA, io.quorate.spi.Read.LATEST))
                            .whenComplete((done, failure) -> {
                                held.addAndGet(-weight);
                                lease.close();
                            });
                }));
            }
        }
        all.forEach(this::await);

        assertThat(violations).isEmpty();
        Quorate a = open("a");
        eventually(() -> available(a, permits) == permits, "all permits are back");
    }

    @Test
    void initialPermitsAreThoseOfTheFirstClient() {
        Quorate a = open("a");
        Quorate b = open("b");
        await(take(a, 2, 1));
        await(take(b, 100, 1));
        CompletableFuture<LockLease> third = take(b, 100, 1);
        awaitContenders(a, 3);

        assertThat(third).isNotDone();
        assertThat(await(semaphore(b, 100).permitsAsync())).isEqualTo(2);
        assertThat(available(b, 100)).isZero();
    }

    @Test
    void raisingThePermitsLetsWaitersIn() {
        Quorate a = open("a");
        await(take(a, 1, 1));
        CompletableFuture<LockLease> second = take(open("b"), 1, 1);
        awaitContenders(a, 2);
        CompletableFuture<LockLease> third = take(open("c"), 1, 1);
        awaitContenders(a, 3);

        await(semaphore(a, 1).setPermitsAsync(2));
        assertThat(await(second).isHeld()).isTrue();
        assertThat(third).isNotDone();
        assertThat(await(semaphore(a, 1).compareAndSetPermitsAsync(1, 9))).isFalse();
        assertThat(await(semaphore(a, 1).compareAndSetPermitsAsync(2, 3))).isTrue();
        assertThat(await(third).isHeld()).isTrue();
    }

    @Test
    void loweringThePermitsTakesNothingAwayAndLetsFewerIn() {
        Quorate a = open("a");
        LockLease one = await(take(a, 3, 1));
        LockLease two = await(take(a, 3, 1));
        LockLease three = await(take(a, 3, 1));
        await(semaphore(a, 3).setPermitsAsync(1));

        assertThat(one.isHeld() && two.isHeld() && three.isHeld()).isTrue();
        assertThat(available(a, 3)).isZero();
        CompletableFuture<LockLease> next = take(open("b"), 3, 1);
        awaitContenders(a, 4);
        await(one.closeAsync());
        await(two.closeAsync());
        assertThat(next).isNotDone();
        await(three.closeAsync());
        assertThat(await(next).isHeld()).isTrue();
    }

    @Test
    void moreThanThereAreIsRefusedAndLeavesNothing() {
        Quorate a = open("a");
        CompletableFuture<LockLease> asked = take(a, 2, 3);

        assertThatThrownBy(() -> await(asked))
                .isInstanceOf(TooLargeException.class)
                .hasMessageContaining("permits")
                .hasMessageContaining(NAME);
        awaitContenders(a, 0);
        assertThatThrownBy(() -> semaphore(a, 2).withPermits(0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> semaphore(a, 2).setPermitsAsync(-1)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void waiterForMoreThanTheLoweredPermitsIsRefused() {
        Quorate a = open("a");
        LockLease holder = await(take(a, 4, 1));
        CompletableFuture<LockLease> large = take(open("b"), 4, 4);
        awaitContenders(a, 2);
        CompletableFuture<LockLease> small = take(open("c"), 4, 1);
        awaitContenders(a, 3);

        await(semaphore(a, 4).setPermitsAsync(2));

        assertThatThrownBy(() -> await(large)).isInstanceOf(TooLargeException.class);
        assertThat(await(small).isHeld()).isTrue();
        assertThat(holder.isHeld()).isTrue();
    }

    @Test
    void cancelledWaiterLeavesNothingAndThoseBehindMoveUp() {
        Quorate a = open("a");
        await(take(a, 3, 2));
        CompletableFuture<LockLease> large = take(open("b"), 3, 3);
        awaitContenders(a, 2);
        CompletableFuture<LockLease> small = take(open("c"), 3, 1);
        awaitContenders(a, 3);

        large.cancel(false);

        assertThat(await(small).isHeld()).isTrue();
        awaitContenders(a, 2);
    }

    @Test
    void tryAcquireTakesWhatIsFreeAndDoesNotQueueUp() {
        Quorate a = open("a");
        Quorate b = open("b");
        LockLease two = await(take(a, 3, 2));
        assertThat(await(semaphore(b, 3).withPermits(2).tryAcquireAsync())).isEmpty();
        Optional<LockLease> one = await(semaphore(b, 3).tryAcquireAsync());
        assertThat(one).isPresent();
        assertThat(await(semaphore(b, 3).tryAcquireAsync())).isEmpty();
        assertThat(view(a).waiters()).isEmpty();
        await(two.closeAsync());
        catchUp(b);
        assertThat(await(semaphore(b, 3).withPermits(2).tryAcquireAsync())).isPresent();
        assertThatThrownBy(() -> await(semaphore(b, 3).withPermits(4).tryAcquireAsync()))
                .isInstanceOf(TooLargeException.class);
    }

    @Test
    void permitsOfAnExpiredHolderComeBack() {
        fixture().require(FaultKind.EXPIRE);
        Quorate a = open("a");
        Quorate b = open("b");
        LockLease lost = await(take(a, 2, 2));
        CompletableFuture<LockLease> waiting = take(b, 2, 2);
        awaitContenders(b, 2);

        fixture().expire(session(a));

        assertThat(await(waiting).token()).isGreaterThan(lost.token());
        eventually(() -> !lost.isHeld(), "a knows");
    }

    @Test
    void manyHoldersLeaveInAnyOrderAndEachPermitIsUsedAgain() {
        Quorate a = open("a");
        int permits = 12;
        List<LockLease> holders = new ArrayList<>();
        for (int i = 0; i < permits; i++) {
            holders.add(await(take(a, permits, 1)));
        }
        List<CompletableFuture<LockLease>> waiting = new ArrayList<>();
        Quorate b = open("b");
        for (int i = 0; i < permits; i++) {
            waiting.add(take(b, permits, 1));
        }
        awaitContenders(a, 2 * permits);

        for (int i = 0; i < permits; i++) {
            await(holders.get(i * 5 % permits).closeAsync());
            assertThat(await(waiting.get(i)).isHeld()).isTrue();
        }
        assertThat(available(a, permits)).isZero();
    }

    @Test
    void viewShowsWeights() {
        Quorate a = open("a");
        await(take(a, 5, 4));
        CompletableFuture<LockLease> waiting = take(open("b"), 5, 2);
        awaitContenders(a, 2);

        assertThat(view(a).holders()).extracting(Contender::permits).containsExactly(4);
        assertThat(view(a).waiters()).extracting(Contender::permits).containsExactly(2);
        assertThat(view(a).waiters()).extracting(Contender::owner).containsExactly("b");
        assertThat(available(a, 5)).isEqualTo(1);
        waiting.cancel(false);
    }

    @Tag("real-time")
    @Test
    void blockingCallsAnswerInACallbackOnTheOnlyThread() throws Exception {
        assumeRealTime();
        OneThread callbacks = new OneThread();
        DistributedSemaphore semaphore = semaphore(open("a", options -> options.callbackExecutor(callbacks)), 1);

        callbacks.call(() -> {
            semaphore.setPermits(3);
            return semaphore;
        });

        assertThat(callbacks.call(() -> semaphore.compareAndSetPermits(3, 2))).isTrue();
        assertThat(callbacks.call(semaphore::permits)).isEqualTo(2);
        assertThat(callbacks.call(semaphore::availablePermits)).isEqualTo(2);
    }

    private static DistributedSemaphore semaphore(Quorate client, int permits) {
        return DistributedSemaphore.builder(NAME).initialPermits(permits).build(client);
    }

    private static CompletableFuture<LockLease> take(Quorate client, int permits, int weight) {
        return semaphore(client, permits).withPermits(weight).acquireAsync();
    }

    private int available(Quorate client, int permits) {
        return await(semaphore(client, permits).availablePermitsAsync());
    }

    private QueueView view(Quorate client) {
        return await(client.semaphore(NAME).viewAsync());
    }

    private void awaitContenders(Quorate client, int count) {
        eventually(
                () -> {
                    QueueView view = view(client);
                    return view.holders().size() + view.waiters().size() == count;
                },
                count + " stand in the queue");
    }
}
