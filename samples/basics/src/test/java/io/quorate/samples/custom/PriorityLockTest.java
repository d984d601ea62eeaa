package io.quorate.samples.custom;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.lease.GrantRule;
import io.quorate.lease.Lease;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.LockLease;
import io.quorate.lease.QueueView;
import io.quorate.lease.WaitQueue;
import io.quorate.spi.Session;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class PriorityLockTest extends RecipeContract {

    private final Map<String, Quorate> clients = new HashMap<>();
    private final ModelFixture model = new ModelFixture(1, Duration.ofMillis(3));

    @Override
    public BackendFixture newFixture() {
        return model;
    }

    @Test
    void higherPrioritiesGoFirst() {
        assertThat(orderOfGrants(1, 5, 0, 9, 3)).containsExactly(3, 1, 4, 0, 2);
    }

    /** The waiters pass the lock on several times before they keep it. */
    @Test
    void equalPrioritiesKeepTheirOrder() {
        assertThat(orderOfGrants(2, 2, 7, 2, 7, 2, 9)).containsExactly(6, 2, 4, 0, 1, 3, 5);
    }

    @Test
    void waiterThatPassedTheLockOnStaysAheadOfLaterEquals() {
        LockLease holder = await(lock("holder").acquireAsync(0));
        CompletableFuture<LockLease> early = queued("early", 1);
        CompletableFuture<LockLease> urgent = queued("urgent", 9);
        CompletableFuture<LockLease> late = queued("late", 1);

        holder.close();
        await(urgent).close();

        assertThat(await(early).isHeld()).isTrue();
        assertThat(late).isNotDone();
    }

    @Test
    void holderThatIsCutOffLosesItsLeaseAndIsFenced() {
        LockLease stale = await(lock("ana").acquireAsync(5));
        Session session = session(client("ana"));
        model.hang(session);

        LockLease next = await(lock("ben").acquireAsync(0));

        assertThat(stale.isHeld()).isFalse();
        assertThat(next.token()).isGreaterThan(stale.token());
        assertThatThrownBy(() -> writeUnder(stale)).isInstanceOf(CommitFailedException.class);
        writeUnder(next);
        model.restore(session);
    }

    @Test
    void holderIsNotifiedOfItsEviction() {
        CompletableFuture<LossCause> loss = new CompletableFuture<>();
        await(lock("ana").acquireAsync(5)).onLost(loss::complete);

        await(client("operator").admin().evictAsync(view().holder().orElseThrow()));

        assertThat(await(loss)).isEqualTo(LossCause.ENTRY_DELETED);
    }

    @Test
    void closingTheLeaseReleasesTheLock() {
        LockLease lease = await(lock("ana").acquireAsync(5));

        await(lease.closeAsync());

        assertThat(lease.state()).isEqualTo(Lease.State.RELEASED);
        assertThat(view().all()).isEmpty();
    }

    @Test
    void closingTheClientEndsItsLeaseAndItsWaiters() {
        PriorityLock lock = lock("ana");
        LockLease lease = await(lock.acquireAsync(5));
        CompletableFuture<LockLease> waiter = queued("ana", 9);

        await(client("ana").closeAsync());

        assertThat(lease.state()).isEqualTo(Lease.State.LOST);
        assertThatThrownBy(() -> await(waiter)).isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(() -> await(lock.acquireAsync(5))).isInstanceOf(SessionClosedException.class);
        assertThat(view().all()).isEmpty();
    }

    /** A blocking call needs real time. */
    @Test
    void timeoutLeavesNoTicket() throws InterruptedException {
        try (Quorate quorate = Quorate.open("embedded:")) {
            PriorityLock lock = new PriorityLock(quorate, "printer");
            LockLease holder = lock.acquire(0, Duration.ofMinutes(1));

            assertThatThrownBy(() -> lock.acquire(9, Duration.ofMillis(20)))
                    .isInstanceOf(TimeoutExceededException.class);

            holder.close();
            assertThat(lock.acquire(0, Duration.ofMinutes(1)).isHeld()).isTrue();
        }
    }

    /** Cancels a waiter at each step between the first release and its own lease. */
    @Test
    void cancellationAtAnyMomentLeavesNoTicket() {
        boolean cancelled = true;
        for (int step = 0; cancelled; step++) {
            LockLease holder = await(lock("holder").acquireAsync(0));
            CompletableFuture<LockLease> low = queued("low", 1);
            CompletableFuture<Void> high = queued("high", 9).thenAccept(LockLease::close);

            holder.close();
            model.time().advance(Duration.ofNanos(500_000L * step));
            cancelled = low.cancel(false);
            if (!cancelled) {
                low.join().close();
            }

            await(high);
            settle();
            assertThat(view().all()).as("step %d", step).isEmpty();
        }
    }

    @Test
    void priorityOutOfRangeIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> await(lock("ana").acquireAsync(10)));
        assertThatIllegalArgumentException().isThrownBy(() -> await(lock("ana").acquireAsync(-1)));
    }

    /** Queues one client for each priority behind a holder, and returns their indexes in the order of their leases. */
    private List<Integer> orderOfGrants(int... priorities) {
        LockLease holder = await(lock("holder").acquireAsync(0));
        List<Integer> order = new ArrayList<>();
        List<CompletableFuture<Void>> releases = new ArrayList<>();
        for (int i = 0; i < priorities.length; i++) {
            int index = i;
            releases.add(queued("waiter-" + i, priorities[i]).thenCompose(lease -> {
                order.add(index);
                return lease.closeAsync();
            }));
        }
        holder.close();
        releases.forEach(this::await);
        return order;
    }

    private CompletableFuture<LockLease> queued(String client, int priority) {
        CompletableFuture<LockLease> lease = lock(client).acquireAsync(priority);
        settle();
        return lease;
    }

    private void writeUnder(Lease lease) {
        Commit commit = Commit.builder()
                .guard(lease.guard())
                .create(Key.of("/printed"), Bytes.EMPTY)
                .build();
        await(client("operator").context().call(session -> session.commit(commit)));
    }

    private QueueView view() {
        return await(WaitQueue.of(client("operator"), PriorityLock.ROOT, "printer", GrantRule.FIRST_ONLY)
                .viewAsync());
    }

    private void settle() {
        model.time().advance(Duration.ofMillis(200));
    }

    private PriorityLock lock(String client) {
        return new PriorityLock(client(client), "printer");
    }

    private Quorate client(String name) {
        return clients.computeIfAbsent(name, this::open);
    }
}
