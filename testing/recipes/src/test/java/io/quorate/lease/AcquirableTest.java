package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.Watcher;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lock.DistributedLock;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.lock.LockWatchers;
import io.quorate.recipe.ModelClients;
import io.quorate.spi.Session;
import io.quorate.spi.testing.VirtualEventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The blocking forms of acquiring, and the leases that they return. */
final class AcquirableTest extends ModelClients {

    private static final String NAME = "orders";
    private static final Duration SECOND = Duration.ofSeconds(1);

    @Test
    void runAndCallHoldTheLockOnlyDuringTheirTask() throws InterruptedException {
        DistributedLock lock = open("a").lock(NAME);
        List<LockLease> leases = new ArrayList<>();

        lock.run(MINUTE, leases::add);
        assertThat(lock.<Boolean, RuntimeException>call(MINUTE, lease -> leases.add(lease) && lease.isHeld()))
                .isTrue();

        assertThat(leases).extracting(Lease::state).containsExactly(Lease.State.RELEASED, Lease.State.RELEASED);
    }

    @Test
    void timeoutSaysWhatWasInTheWay() throws InterruptedException {
        Quorate client = open("a", options -> options.operationTimeout(SECOND.dividedBy(2)));
        DistributedLock lock = client.lock(NAME);
        LockLease other = open("b").lock(NAME).acquire();
        assertTimesOut(lock, "others hold it");
        other.close();
        LockLease own = lock.acquire();
        assertTimesOut(lock, "not re-entrant");
        own.close();
        settle();

        Session session = session(client);
        fixture().hang(session);
        long begun = time().ticker().nanos();
        assertTimesOut(lock, "did not answer");
        assertThat(Duration.ofNanos(time().ticker().nanos() - begun))
                .as("a wait above the operation timeout is not extended")
                .isEqualTo(SECOND);
        fixture().cut(session);
        assertTimesOut(lock, "connection to the backend is lost");
        fixture().restore(session);
    }

    @Test
    void leaseRefusesWorkThatOutlastsItsProof() throws InterruptedException {
        Quorate client = open("a");

        for (LockLease lease : List.of(
                client.lock(NAME).acquire(), client.multiLock(List.of("x", "y")).acquire())) {
            Duration proven = lease.remaining();
            assertThat(proven).isPositive().isLessThanOrEqualTo(fixture().sessionTimeout());
            lease.ensureHeld(proven);
            assertThatThrownBy(() -> lease.ensureHeld(proven.plusNanos(1))).isInstanceOf(OwnershipLostException.class);
            assertThatIllegalArgumentException().isThrownBy(() -> lease.ensureHeld(SECOND.negated()));
            assertThat(lease.toString()).endsWith("(token " + lease.token() + ", HELD)");

            lease.close();
            assertThat(lease.remaining()).isZero();
            assertThatThrownBy(() -> lease.ensureHeld(Duration.ZERO)).hasMessageContaining("it was released");
        }
    }

    @Test
    void closedListenersOfAMultiLockReceiveNothing() throws InterruptedException {
        Quorate client = open("a");
        LockLease lease = client.multiLock(List.of("x", "y")).acquire();
        List<Object> notified = new ArrayList<>();
        lease.onLost(notified::add).close();
        Subscription requests = lease.onRevokeRequested(notified::add);
        settle();
        int watches = recipeWatches();

        requests.close();
        assertThat(client.lock("y").requestRevocation("x".repeat(Contended.MAX_REASON)))
                .isOne();
        settle();
        assertThat(recipeWatches()).isEqualTo(watches - 2);
        await(client.admin().evictAsync(client.lock("y").view().holder().orElseThrow()));
        settle();

        assertThat(lease.state()).isEqualTo(Lease.State.LOST);
        assertThat(notified).isEmpty();
    }

    @Test
    void watcherOfAllSemaphoresFollowsTheirTicketsAndPermits() throws InterruptedException {
        Quorate client = open("a");
        Quorate tool = open("tool");
        Watcher<SortedMap<String, QueueView>> all = LockWatchers.semaphores(tool);
        DistributedSemaphore exports = client.semaphore("eu/exports", 1);
        LockLease imports = client.semaphore("imports", 1).acquire();
        exports.acquire();
        CompletableFuture<LockLease> waiter = exports.acquireAsync();
        settle();
        assertThat(all.current())
                .containsOnly(
                        entry("eu/exports", exports.view()),
                        entry("imports", client.semaphore("imports", 1).view()));

        exports.setPermits(2);
        await(waiter);
        settle();
        assertThat(all.current()).containsEntry("eu/exports", exports.view());

        Session session = session(tool);
        fixture().cut(session);
        imports.close();
        settle();
        fixture().expire(session);
        fixture().restore(session);
        time().advance(MINUTE);
        assertThat(all.current()).containsOnly(entry("eu/exports", exports.view()));
    }

    @Test
    void lossNamesHowTheSessionHasEnded() throws InterruptedException {
        Quorate client = open("a", MINUTE);
        List<LossCause> losses = new ArrayList<>();
        client.lock(NAME).acquire().onLost(losses::add);
        fixture().expire(session(client));
        eventually(() -> !losses.isEmpty(), "the lease is lost");

        LockLease last = client.lock(NAME).acquire();
        await(client.closeAsync());

        assertThat(losses).containsExactly(LossCause.SESSION_EXPIRED);
        assertThatThrownBy(last::ensureHeld).hasMessageContaining("the session was closed");
    }

    @Test
    void multiLockThatLosesALockBeforeItsDeliveryBeginsAgain() throws InterruptedException {
        VirtualEventLoop callbacks = time().newEventLoop("slow callbacks");
        Quorate client = open("a", options -> options.callbackExecutor(callbacks));
        Quorate operator = open("operator");
        callbacks.pause(SECOND);
        CompletableFuture<LockLease> lease = client.multiLock(List.of("x", "y")).acquireAsync();
        settle();

        await(operator.admin().evictAsync(operator.lock("y").view().holder().orElseThrow()));

        assertThat(await(lease).isHeld()).isTrue();
    }

    @Test
    void leaseEndsBeforeItsClientClosesTheSession() throws InterruptedException {
        Quorate client = openAltered();
        LockLease lease = client.lock(NAME).acquire();
        List<Boolean> held = new ArrayList<>();
        altered.put("closeAsync", call -> {
            held.add(lease.isHeld());
            return call;
        });

        await(client.closeAsync());

        assertThat(held).containsOnly(false);
    }

    @Test
    void viewShowsADowngradedWriterAndTheNextReaderAsHolders() throws InterruptedException {
        var lock = open("a").readWriteLock(NAME);
        lock.writeLock().acquire().downgrade();
        open("b").readWriteLock(NAME).readLock().acquire(SECOND);

        assertThat(lock.view().holders())
                .hasSize(2)
                .allMatch(holder -> holder.mode() == Contender.Mode.SHARED && holder.permits() == 1);
    }

    private static void assertTimesOut(DistributedLock lock, String reason) {
        assertThatThrownBy(() -> lock.acquire(SECOND))
                .isInstanceOf(TimeoutExceededException.class)
                .hasMessageContainingAll("acquiring lock 'orders'", reason);
    }
}
