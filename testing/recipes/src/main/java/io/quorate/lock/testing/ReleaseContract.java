package io.quorate.lock.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.Acquirable;
import io.quorate.lease.LockLease;
import io.quorate.support.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** When a blocking call has given something up, other clients see that at once. Part of {@link LockContract}. */
abstract class ReleaseContract extends OneLockWorld {

    /** In virtual time, one round decides. A real backend needs many to lose the race. */
    private int rounds() {
        return fixture().virtualTime().isPresent() ? 1 : Seeds.count(300);
    }

    private interface Cycle {
        void run(Quorate client) throws InterruptedException;
    }

    @Test
    void lockIsFreeWhenCloseRunOrUnlockReturns() throws InterruptedException {
        assertFreeAfter(
                client -> client.lock(NAME),
                client -> client.lock(NAME).acquire().close());
        assertFreeAfter(client -> client.lock(NAME), client -> client.lock(NAME).run(lease -> {}));
        assertFreeAfter(client -> client.lock(NAME), ReleaseContract::lockAndUnlock);
    }

    @SuppressWarnings("LockNotBeforeTry") // Nothing runs under the lock.
    private static void lockAndUnlock(Quorate client) {
        Lock lock = client.lock(NAME).asJavaLock();
        lock.lock();
        lock.unlock();
    }

    @Test
    void otherKindsOfLocksAreFreeWhenCloseReturns() throws InterruptedException {
        Function<Quorate, Acquirable<?>> write =
                client -> client.readWriteLock(NAME).writeLock();
        Function<Quorate, Acquirable<?>> multi = client -> client.multiLock(List.of(NAME, "other"));

        assertFreeAfter(write, client -> write.apply(client).acquire().close());
        assertFreeAfter(multi, client -> multi.apply(client).acquire().close());
    }

    private void assertFreeAfter(Function<Quorate, Acquirable<?>> lock, Cycle cycle) throws InterruptedException {
        Quorate holder = open("holder");
        Acquirable<?> rival = lock.apply(open("rival"));
        for (int round = rounds(); round > 0; round--) {
            cycle.run(holder);

            assertThat(fixture().virtualTime().isEmpty() || fixture().audit().sessionEntries() == 0)
                    .as("the ticket is gone before any more time passes")
                    .isTrue();
            Optional<? extends LockLease> next = rival.tryAcquire();
            assertThat(next).isPresent();
            next.get().close();
        }
    }

    @Test
    void waiterHasLeftWhenItsTimedCallReturns() throws InterruptedException {
        Quorate holder = open("holder");
        Quorate waiter = open("waiter");
        acquire(holder);
        int entries = fixture().audit().sessionEntries();

        assertThat(waiter.lock(NAME).tryAcquire(Duration.ofMillis(50))).isEmpty();

        assertThat(fixture().virtualTime().isEmpty() || fixture().audit().sessionEntries() == entries)
                .isTrue();
        assertThat(contenders(holder)).hasSize(1);
    }

    @Test
    void candidateHasLeftWhenCloseReturns() throws InterruptedException {
        LeaderLatch leader = open("leader").leaderLatch(NAME);
        LeaderLatch follower = open("follower").leaderLatch(NAME);
        leader.start();
        leader.await();
        follower.start();
        eventually(follower::isWaiting, "the follower waits");

        follower.close();
        assertThat(follower.closeAsync()).isDone();
        assertThat(leader.view().all()).hasSize(1);

        leader.close();
        assertThat(leader.closeAsync()).isDone();
        assertThat(follower.view().all()).isEmpty();
    }
}
