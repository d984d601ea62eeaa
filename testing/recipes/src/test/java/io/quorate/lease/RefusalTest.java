package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.AccessDeniedException;
import io.quorate.Key;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lock.DistributedLock;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.recipe.ModelClients;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spi.Backend;
import io.quorate.testing.AlteredBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tickets and watches that the backend refuses. The session keeps no ticket that it cannot follow. */
final class RefusalTest extends ModelClients {

    private static final String NAME = "orders";

    @Test
    void refusedTicketFailsTheAcquisitionAndEndsItsWatches() {
        DistributedSemaphore semaphore = openAltered().semaphore(NAME, 1);
        refuse("enqueueAll");
        assertRefused(semaphore.acquireAsync());
        refuseAtOnce("enqueueAll");
        assertRefused(semaphore.acquireAsync());
        refuse("list");
        assertRefused(semaphore.tryAcquireAsync());

        time().advance(MINUTE);

        assertThat(recipeWatches()).isZero();
    }

    @Test
    void holderWithoutAWatchLosesItsLeaseAndTheNextAttemptFails() throws InterruptedException {
        DistributedLock lock = openAltered().lock(NAME);
        List<LossCause> losses = new ArrayList<>();
        refuseAtOnce("watch(ENTRY)");

        LockLease lease = lock.acquire();
        lease.onLost(losses::add);
        settle();
        lease.close();

        assertThat(losses).containsExactly(LossCause.WATCH_FAILED);
        List.of(lock.acquireAsync(), lock.acquireAsync()).forEach(this::assertRefused);
        altered.clear();
        assertThat(lock.acquire(MINUTE).isHeld()).isTrue();
    }

    @Test
    void waitersWithoutAWatchFailAndLeaveTheQueue() throws InterruptedException {
        open("holder").lock(NAME).acquire();
        DistributedLock lock = openAltered().lock(NAME);
        refuseAtOnce("watch(ENTRY)");

        List.of(lock.acquireAsync(), lock.acquireAsync()).forEach(this::assertRefused);

        settle();
        assertThat(lock.view().waiters()).isEmpty();
    }

    @Test
    void revocationRequestArrivesOnceItsWatchIsAccepted() throws InterruptedException {
        DistributedLock lock = openAltered().lock(NAME);
        LockLease lease = lock.acquire();
        List<String> reasons = new ArrayList<>();
        settle();
        refuseAtOnce("watch(ENTRY)");
        lease.onRevokeRequested(request -> reasons.add(request.reason()));
        lock.requestRevocation("maintenance");
        time().advance(Duration.ofSeconds(2));
        assertThat(reasons).isEmpty();

        altered.clear();
        time().advance(Duration.ofSeconds(1));

        assertThat(reasons).containsExactly("maintenance");
    }

    @Test
    void revocationRequestIsRepeatedIfItsQueueHasJustVanished() throws InterruptedException {
        DistributedLock lock = openAltered().lock(NAME);
        lock.acquire();
        altered.put("commit", call -> () -> {
            fixture().deleteRaw(RecipeRoots.LOCKS.child(NAME));
            return call.get();
        });

        assertThat(lock.requestRevocation("maintenance"))
                .as("the holders that are left")
                .isZero();
    }

    @Test
    void refusedRevocationRequestFails() throws InterruptedException {
        DistributedLock lock = openAltered().lock(NAME);
        lock.acquire();
        refuse("commit");

        assertRefused(lock.requestRevocationAsync("maintenance"));
    }

    @Test
    void waiterThatMustNotReadTheHolderListsTheQueueWhileItWaits() throws InterruptedException {
        LockLease holder = open("holder").lock(NAME).acquire();
        DistributedLock lock = lockBehindAnUnreadableHolder();
        CompletableFuture<LockLease> cancelled = lock.acquireAsync();
        time().advance(Duration.ofSeconds(2));

        cancelled.cancel(false);
        settle();
        operations.clear();
        time().advance(Duration.ofSeconds(1));
        assertThat(operations).doesNotContain("list");

        time().after(Duration.ofSeconds(2), holder::close);
        assertThat(lock.acquire(Duration.ofSeconds(3)).isHeld()).isTrue();
    }

    @Test
    void waiterThatMayNeitherReadNorListFails() throws InterruptedException {
        open("holder").lock(NAME).acquire();
        DistributedLock lock = lockBehindAnUnreadableHolder();
        altered.put("list", call -> () -> CompletableFuture.failedFuture(new AccessDeniedException("denied", null)));

        assertThatThrownBy(() -> lock.acquire(MINUTE)).isInstanceOf(AccessDeniedException.class);
    }

    private DistributedLock lockBehindAnUnreadableHolder() throws InterruptedException {
        Key secret = clients().get(0).lock(NAME).view().holder().orElseThrow().ticket();
        Backend denying = AlteredBackend.intercepting(alteredBackend(), (target, method, arguments, call) -> {
            if (method.equals("watch") && secret.equals(arguments.get(0))) {
                throw new AccessDeniedException("denied", null);
            }
            return call.get();
        });
        return open(denying, options("waiter")).lock(NAME);
    }

    private void assertRefused(CompletableFuture<?> result) {
        assertThatThrownBy(() -> await(result)).hasMessageContaining("refused by the test");
    }
}
