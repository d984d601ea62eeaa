package io.quorate.lock.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.Watcher;
import io.quorate.lease.Contender;
import io.quorate.lease.LockLease;
import io.quorate.lease.QueueView;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.lock.LockWatchers;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spi.Read;
import io.quorate.spi.testing.FaultKind;
import io.quorate.spi.testing.OneThread;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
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
                            .thenCompose(session -> session.get(DATA, Read.LATEST))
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
    void newReleaseLowersThePermits() {
        Quorate old = open("old");
        await(take(old, 6, 1));
        await(old.closeAsync());

        Quorate next = open("next");
        List<CompletableFuture<LockLease>> jobs = takeEach(next, 2, 6);

        LockLease first = await(jobs.get(0));
        await(jobs.get(1));
        assertWaiting(next, jobs.subList(2, 6));
        await(first.closeAsync());
        await(jobs.get(2));
        assertWaiting(next, jobs.subList(3, 6));
    }

    @Test
    void acquisitionStoresNoSetting() {
        Quorate a = open("a");
        await(take(a, 2, 1));
        assertThat(await(semaphore(a, 2).tryAcquireAsync())).isPresent();

        assertThat(await(session(a).snapshot(RecipeRoots.SEMAPHORE_PERMITS)).entries())
                .isEmpty();
        assertThat(await(semaphore(a, 2).permitsOverrideAsync())).isEmpty();
        assertThat(await(semaphore(a, 7).permitsAsync())).isEqualTo(7);
    }

    @Test
    void twoReleasesNeverExceedTheLargerNumber() {
        AtomicInteger held = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        List<Quorate> clients = List.of(open("a"), open("b"), open("c"));
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (int i = 0; i < 36; i++) {
            Quorate client = clients.get(i % 3);
            int weight = 1 + i % 2;
            all.add(take(client, i % 5 == 0 ? 2 : 4, weight).thenCompose(lease -> {
                most.accumulateAndGet(held.addAndGet(weight), Math::max);
                return client.context()
                        .call(session -> session.get(DATA, Read.LATEST))
                        .thenCompose(read -> {
                            held.addAndGet(-weight);
                            return lease.closeAsync();
                        });
            }));
        }
        all.forEach(this::await);

        assertThat(most.get()).isBetween(2, 4);
    }

    @Test
    void largerNumberDoesNotOvertakeASmallerOne() {
        assertOrderIsKept(open("next"), open("old"));
    }

    @Test
    void oneClientMayUseTwoNumbersForAName() {
        Quorate client = open("a");
        assertOrderIsKept(client, client);
    }

    private void assertOrderIsKept(Quorate withTwo, Quorate withSix) {
        LockLease first = await(take(withSix, 6, 2));
        await(take(withSix, 6, 1));
        CompletableFuture<LockLease> small = take(withTwo, 2, 1);
        awaitContenders(withTwo, 3);
        CompletableFuture<LockLease> large = take(withSix, 6, 1);
        awaitContenders(withSix, 4);
        assertWaiting(withSix, List.of(small, large));
        assertThat(await(semaphore(withSix, 6).tryAcquireAsync())).isEmpty();

        await(first.closeAsync());

        await(small);
        await(large);
        assertThat(view(withTwo).holders()).extracting(Contender::permits).containsExactly(1, 1, 1);
        assertThat(available(withSix, 6)).isEqualTo(3);
        assertThat(available(withTwo, 2)).isZero();
    }

    @Test
    void zeroPermitsPauseWaitersUntilRaisedOrCleared() {
        Quorate a = open("a");
        DistributedSemaphore operator = semaphore(open("operator"), 1);
        LockLease holder = await(take(a, 3, 3));
        List<CompletableFuture<LockLease>> waiting = new ArrayList<>(takeEach(a, 3, 2));

        await(operator.setPermitsAsync(0));
        awaitOverride(a, 0);
        assertThat(holder.isHeld()).isTrue();
        await(holder.closeAsync());
        Quorate b = open("b");
        waiting.add(take(b, 3, 1));
        awaitContenders(b, 3);
        assertWaiting(a, waiting);
        assertThat(await(semaphore(b, 3).tryAcquireAsync())).isEmpty();

        await(operator.setPermitsAsync(1));
        await(waiting.get(0));
        assertWaiting(a, waiting.subList(1, 3));

        await(operator.clearOverrideAsync());
        waiting.forEach(this::await);
    }

    @Test
    void clientObeysEachPauseOfSeveral() {
        Quorate a = open("a");
        DistributedSemaphore operator = semaphore(open("operator"), 1);
        for (int round = 0; round < 3; round++) {
            await(operator.setPermitsAsync(0));
            awaitOverride(a, 0);
            CompletableFuture<LockLease> paused = take(a, 2, 1);
            awaitContenders(a, 1);
            assertWaiting(a, List.of(paused));

            await(operator.clearOverrideAsync());
            await(await(paused).closeAsync());
        }
    }

    @Test
    void timedWaitEndsWhileThePermitsAreZero() {
        Quorate a = open("a");
        await(semaphore(a, 2).setPermitsAsync(0));

        // The client does not know the override at the first attempt, and knows it at the second.
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() ->
                            await(semaphore(a, 2).callAsync(Duration.ofMillis(50), CompletableFuture::completedFuture)))
                    .isInstanceOf(TimeoutExceededException.class)
                    .hasMessageContaining("override");
            awaitContenders(a, 0);
        }
    }

    @Test
    void overrideIsVisibleAndOutlastsReleasesUntilCleared() {
        Quorate old = open("old");
        await(semaphore(old, 6).setPermitsAsync(3));
        await(old.closeAsync());
        Quorate a = open("a");
        DistributedSemaphore next = semaphore(a, 2);
        Watcher<SortedMap<String, Integer>> overrides = LockWatchers.permitOverrides(a);

        assertThat(await(next.permitsOverrideAsync())).hasValue(3);
        assertThat(await(next.permitsAsync())).isEqualTo(3);
        eventually(() -> overrides.current().equals(Map.of(NAME, 3)), "the watcher shows the override");

        assertThat(await(next.clearOverrideAsync())).isTrue();
        assertThat(await(next.clearOverrideAsync())).isFalse();
        assertThat(await(next.permitsOverrideAsync())).isEmpty();
        assertThat(await(next.permitsAsync())).isEqualTo(2);
        eventually(() -> overrides.current().isEmpty(), "the watcher shows no override");
    }

    @Test
    void toolTellsHoldersFromWaitersDuringAPause() {
        Quorate a = open("a");
        List<CompletableFuture<LockLease>> jobs = takeEach(a, 2, 3);
        LockLease first = await(jobs.get(0));
        LockLease second = await(jobs.get(1));
        Quorate tool = open("tool");
        catchUp(tool);
        Watcher<SortedMap<String, QueueView>> all = LockWatchers.semaphores(tool);
        assertThat(view(tool).holders()).extracting(Contender::token).containsExactly(first.token(), second.token());

        await(semaphore(tool, 1).setPermitsAsync(1));
        await(semaphore(tool, 1).setPermitsAsync(0));
        assertThat(await(semaphore(tool, 1).requestRevocationAsync("drain"))).isEqualTo(2);
        awaitOverride(a, 0);
        await(first.closeAsync());
        awaitContenders(tool, 2);

        QueueView view = view(tool);
        assertThat(view.holders()).extracting(Contender::token).containsExactly(second.token());
        eventually(() -> view.equals(all.current().get(NAME)), "the watcher agrees");
        assertWaiting(a, jobs.subList(2, 3));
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
        await(semaphore(a, 1).setPermitsAsync(3));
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
    void requestAboveTheNumberInTheCodeIsRefusedAtOnce() {
        DistributedSemaphore semaphore = semaphore(open("a"), 2);
        await(semaphore.setPermitsAsync(9));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> semaphore.withPermits(3))
                .withMessageContainingAll(NAME, "has 2 permits");
        assertThatIllegalArgumentException().isThrownBy(() -> semaphore.withPermits(0));
    }

    @Test
    void requestAboveTheOverrideWaitsUntilItEndsOrLeaves() {
        Quorate a = open("a");
        await(semaphore(a, 4).setPermitsAsync(2));
        CompletableFuture<LockLease> cancelled = take(open("b"), 4, 3);
        awaitContenders(a, 1);
        CompletableFuture<LockLease> small = take(a, 4, 1);
        awaitContenders(a, 2);
        CompletableFuture<LockLease> large = take(open("c"), 4, 3);
        awaitContenders(a, 3);
        assertWaiting(a, List.of(cancelled, small, large));

        cancelled.cancel(false);
        await(small);
        assertWaiting(a, List.of(large));

        await(semaphore(a, 4).clearOverrideAsync());
        assertThat(await(large).isHeld()).isTrue();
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

        assertThat(callbacks.call(semaphore::permitsOverride)).hasValue(3);
        assertThat(callbacks.call(semaphore::permits)).isEqualTo(3);
        assertThat(callbacks.call(semaphore::availablePermits)).isEqualTo(3);
        assertThat(callbacks.call(semaphore::clearOverride)).isTrue();
    }

    private static DistributedSemaphore semaphore(Quorate client, int permits) {
        return client.semaphore(NAME, permits);
    }

    private static CompletableFuture<LockLease> take(Quorate client, int permits, int weight) {
        return semaphore(client, permits).withPermits(weight).acquireAsync();
    }

    /** Adds acquisitions of one permit to the queue, one after the other. */
    private List<CompletableFuture<LockLease>> takeEach(Quorate client, int permits, int count) {
        catchUp(client);
        int before = view(client).all().size();
        List<CompletableFuture<LockLease>> all = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            all.add(take(client, permits, 1));
            awaitContenders(client, before + i);
        }
        return all;
    }

    /** The reply to a read comes after the notification of the client's waiters. */
    private void awaitOverride(Quorate client, int permits) {
        assertThat(await(semaphore(client, 1).permitsOverrideAsync())).hasValue(permits);
    }

    /** Checks that these acquisitions, and no others, wait. */
    private void assertWaiting(Quorate client, List<CompletableFuture<LockLease>> waiting) {
        catchUp(client);
        assertThat(view(client).waiters()).hasSameSizeAs(waiting);
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
    }

    private int available(Quorate client, int permits) {
        return await(semaphore(client, permits).availablePermitsAsync());
    }

    private QueueView view(Quorate client) {
        return await(client.semaphore(NAME, 1).viewAsync());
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
