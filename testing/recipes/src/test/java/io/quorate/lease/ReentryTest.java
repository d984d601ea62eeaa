package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.lock.DistributedLock;
import io.quorate.lock.DistributedReadWriteLock;
import io.quorate.recipe.ModelClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The cases of nested calls that have no twin in the JDK. {@code NestedLockContract} generates the others. */
final class ReentryTest extends ModelClients {

    private static final String NAME = "orders";
    private static final Duration SECOND = Duration.ofSeconds(1);

    @Test
    void innerCallSharesTheTokenButCannotReleaseTheLock() throws InterruptedException {
        DistributedLock lock = open("a").lock(NAME);
        DistributedLock rival = open("b").lock(NAME);

        lock.run(outer -> {
            LockLease inner = lock.call(lease -> {
                lease.close();
                return lease;
            });

            assertThat(inner.token()).isEqualTo(outer.token());
            assertThat(inner.state()).isEqualTo(Lease.State.RELEASED);
            assertThat(inner.remaining()).isZero();
            assertThatThrownBy(inner::ensureHeld).hasMessageContaining("released");
            assertThat(outer.isHeld()).isTrue();
            assertThat(rival.tryAcquire()).isEmpty();
        });
    }

    @Test
    void callAfterAnEarlyReleaseAcquiresAgain() throws InterruptedException {
        DistributedLock lock = open("a").lock(NAME);

        lock.run(outer -> {
            outer.close();

            assertThat(lock.<Long, RuntimeException>call(Lease::token)).isGreaterThan(outer.token());
        });
    }

    @Test
    void innerCallDoesNotBeginUnderALostLease() {
        DistributedLock lock = open("a").lock(NAME);
        List<Lease> begun = new ArrayList<>();

        assertThatThrownBy(() -> lock.run(outer -> {
                    ((TicketLease) outer).lose(Lease.LossCause.ENTRY_DELETED);
                    lock.run(begun::add);
                }))
                .isInstanceOf(OwnershipLostException.class);

        assertThat(begun).isEmpty();
    }

    @Test
    void callbacksOfAnInnerCallEndWithIt() throws InterruptedException {
        DistributedLock lock = open("a").lock(NAME);
        List<Object> calls = new ArrayList<>();

        assertThatThrownBy(() -> lock.run(outer -> {
                    lock.run(inner -> {
                        inner.onLost(calls::add);
                        inner.onRevokeRequested(calls::add);
                    });
                    lock.requestRevocation("please");
                    settle();
                    ((TicketLease) outer).lose(Lease.LossCause.ENTRY_DELETED);
                    settle();
                }))
                .isInstanceOf(OwnershipLostException.class);

        assertThat(calls).isEmpty();
    }

    @Test
    void acquireThatWouldWaitForTheThreadsOwnCallIsRefused() throws InterruptedException {
        Quorate client = open("a");
        DistributedLock lock = client.lock(NAME);
        DistributedReadWriteLock catalog = client.readWriteLock(NAME);

        lock.run(lease -> {
            assertThatThrownBy(lock::acquire).hasMessageContaining("use run or call");
            assertThatThrownBy(() -> lock.tryAcquire(MINUTE)).isInstanceOf(IllegalStateException.class);
            assertThat(lock.tryAcquire()).isEmpty();
        });
        catalog.writeLock().run(lease -> {
            assertThatThrownBy(catalog.readLock()::acquire).hasMessageContaining("use run or call");
        });
        catalog.readLock().run(lease -> {
            assertThatThrownBy(catalog.writeLock()::acquire).hasMessageContaining("for reading");
            catalog.readLock().acquire().close();
        });
    }

    @Test
    void leaseFromAcquireOrFromADowngradeHasNoOwner() throws InterruptedException {
        Quorate client = open("a");
        DistributedLock lock = client.lock(NAME);
        DistributedReadWriteLock catalog = client.readWriteLock(NAME);
        lock.acquire();
        LockLease reading = catalog.writeLock().call(writing -> writing.downgrade());
        time().after(Duration.ofSeconds(2), reading::closeAsync);

        assertThatThrownBy(() -> lock.run(SECOND, lease -> {}))
                .isInstanceOf(TimeoutExceededException.class)
                .hasMessageContaining("this thread has acquired it before");
        catalog.writeLock().run(MINUTE, lease -> assertThat(reading.isHeld()).isFalse());
    }

    @Test
    void otherClientsSemaphoresAndAsynchronousWorkDoNotReenter() throws InterruptedException {
        Quorate client = open("a");
        DistributedLock ofOtherClient = open("b").lock(NAME);
        Acquirable<?> semaphore = client.semaphore(NAME, 1);

        semaphore.run(lease ->
                assertThatThrownBy(() -> semaphore.run(SECOND, inner -> {})).hasMessageContaining("others hold it"));
        client.lock(NAME).run(lease -> {
            assertThatThrownBy(() -> ofOtherClient.run(SECOND, inner -> {})).hasMessageContaining("others hold it");
            assertThatThrownBy(() -> await(client.lock(NAME).callAsync(SECOND, CompletableFuture::completedFuture)))
                    .hasMessageContaining("others hold it");
        });
    }

    @Test
    void unlockDoesNotEndTheHoldOfRun() throws InterruptedException {
        DistributedLock lock = open("a").lock(NAME);

        lock.run(lease -> {
            assertThatThrownBy(lock.asJavaLock()::unlock).isInstanceOf(IllegalMonitorStateException.class);
            assertThat(lease.isHeld()).isTrue();
        });
    }
}
