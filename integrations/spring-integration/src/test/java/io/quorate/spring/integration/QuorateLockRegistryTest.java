package io.quorate.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.BackendUnavailableException;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.lease.CallerTransactions;
import io.quorate.testing.junit.Faults;
import io.quorate.testing.junit.QuorateTest;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/**
 * Tests the cases that Spring Integration tests for its own registries. These tests run on the oldest supported
 * version, too.
 */
@QuorateTest(sessionTimeoutMillis = 60_000)
@SuppressWarnings("LockNotBeforeTry") // If a test fails, its locks end with the client.
final class QuorateLockRegistryTest {

    private static final long HOUR = TimeUnit.HOURS.toMillis(1);

    private final QuorateLockRegistry registry;
    private final QuorateLockRegistry other;

    QuorateLockRegistryTest(Quorate ana, Quorate ben) {
        this.registry = new QuorateLockRegistry(ana);
        this.other = new QuorateLockRegistry(ben);
    }

    @Test
    void lockIsReentrantUnderItsKey() throws InterruptedException {
        Lock lock = registry.obtain("orders");
        lock.lockInterruptibly();
        registry.obtain("orders").lock();
        assertThat(registry.obtain("orders")).isSameAs(lock);

        lock.unlock();
        assertThat(other.obtain("orders").tryLock()).isFalse();
        lock.unlock();

        assertThat(other.obtain("orders").tryLock(HOUR, TimeUnit.MILLISECONDS)).isTrue();
        other.obtain("orders").unlock();
    }

    @Test
    void lockIgnoresTheCallersTransaction(Quorate ana) {
        CallerTransactions.of(ana.context()).connect((CallerTransactions.Framework) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CallerTransactions.Framework.class},
                (proxy, method, arguments) -> Assertions.fail("asked for the transaction")));
        Lock lock = new QuorateLockRegistry(ana).obtain("orders");

        lock.lock();
        lock.unlock();

        assertThat(other.obtain("orders").tryLock()).isTrue();
        other.obtain("orders").unlock();
    }

    @Test
    void otherKeyIsAnotherLock() {
        Lock orders = registry.obtain("orders");
        Lock invoices = registry.obtain("invoices");
        assertThat(orders.tryLock()).isTrue();
        assertThat(invoices.tryLock()).isTrue();

        invoices.unlock();
        orders.unlock();
    }

    @Test
    void secondThreadNeitherLocksNorUnlocks() {
        Lock lock = registry.obtain("orders");
        lock.lock();

        assertThat(inAnotherThread(() -> lock.tryLock(1, TimeUnit.MILLISECONDS)))
                .isFalse();
        assertThatThrownBy(() -> inAnotherThread(() -> {
                    lock.unlock();
                    return true;
                }))
                .hasCauseInstanceOf(IllegalMonitorStateException.class);

        lock.unlock();
    }

    @Test
    void waiterOfAnotherInstanceGetsTheLockNext() {
        Lock lock = registry.obtain("orders");
        lock.lock();
        CompletableFuture<Boolean> waiter = CompletableFuture.supplyAsync(
                () -> {
                    other.obtain("orders").lock();
                    other.obtain("orders").unlock();
                    return true;
                },
                task -> new Thread(task).start());

        lock.unlock();

        assertThat(waiter.join()).isTrue();
    }

    @Test
    void taskRunsUnderTheLock() throws InterruptedException, TimeoutException {
        String result =
                registry.executeLocked("orders", () -> other.obtain("orders").tryLock() ? "free" : "locked");

        assertThat(result).isEqualTo("locked");
    }

    /** The registry of Spring Integration for ZooKeeper has waited for longer. */
    @Test
    void tryLockThrowsInTimeWhileTheBackendIsDown(EmbeddedEnsemble quorum, Faults faults) throws InterruptedException {
        assertThat(registry.obtain("orders").tryLock()).isTrue();
        try (Quorate impatient =
                Quorate.builder().operationTimeout(Duration.ofSeconds(1)).open(quorum.backend())) {
            Lock lock = new QuorateLockRegistry(impatient).obtain("invoices");
            faults.kill(1);
            faults.kill(2);

            long start = System.nanoTime();
            assertThatThrownBy(() -> lock.tryLock(50, TimeUnit.MILLISECONDS))
                    .isInstanceOf(TimeoutExceededException.class)
                    .hasMessageContaining("within 1 s")
                    .hasCauseInstanceOf(BackendUnavailableException.class);
            assertThat(System.nanoTime() - start).isLessThan(TimeUnit.SECONDS.toNanos(5));

            faults.heal();
        }
        assertThat(registry.obtain("invoices").tryLock(HOUR, TimeUnit.MILLISECONDS))
                .isTrue();
        registry.obtain("invoices").unlock();
        registry.obtain("orders").unlock();
    }

    @Test
    void interruptEndsTheWaiting() {
        Lock lock = registry.obtain("orders");
        lock.lock();

        assertThatThrownBy(() -> inAnotherThread(() -> {
                    Thread.currentThread().interrupt();
                    other.obtain("orders").lockInterruptibly();
                    return true;
                }))
                .hasCauseInstanceOf(InterruptedException.class);

        lock.unlock();
    }

    @Test
    void lostLockIsReportedByUnlock(Quorate client, Faults faults) {
        QuorateLockRegistry locks = new QuorateLockRegistry(client);
        locks.obtain("orders").lock();
        faults.expire(client);
        assertThat(other.obtain("orders").tryLock()).isTrue();
        other.obtain("orders").unlock();

        await().until(() -> inAnotherThread(() -> client.lock("probe")
                .tryAcquire()
                .map(lease -> {
                    lease.close();
                    return true;
                })
                .isPresent()));
        assertThatThrownBy(() -> locks.obtain("orders").unlock()).isInstanceOf(OwnershipLostException.class);

        assertThat(locks.obtain("orders").tryLock()).isTrue();
        locks.obtain("orders").unlock();
    }

    /** An aggregator has one lock for each group of messages. */
    @Test
    void unusedLocksAreForgotten() {
        registry.obtain("held").lock();
        for (int i = 0; i < 1_000; i++) {
            registry.obtain("group-" + i);
        }

        await().until(() -> {
            System.gc();
            registry.obtain("held");
            return registry.size() == 1;
        });

        registry.obtain("held").unlock();
    }

    @Test
    void anyTextIsAKey(Quorate client) throws InterruptedException {
        for (String key : List.of("/in//orders.csv", "", "x".repeat(300))) {
            registry.obtain(key).lock();
            assertThat(client.lock("spring-integration/" + key).tryAcquire()).isEmpty();
            registry.obtain(key).unlock();
        }
    }

    @Test
    void keysMayHaveOtherNames(Quorate client) throws InterruptedException {
        QuorateLockRegistry files = new QuorateLockRegistry(client, file -> "files/" + file.hashCode());

        files.obtain("/in//orders.csv").lock();

        assertThat(client.lock("files/" + "/in//orders.csv".hashCode()).tryAcquire())
                .isEmpty();
        files.obtain("/in//orders.csv").unlock();
    }

    @Test
    void leaderInitiatorOfSpringRunsOnTheRegistry(Quorate client, Faults faults) {
        LockRegistryLeaderInitiator first = initiator(new QuorateLockRegistry(client));
        first.start();
        await().until(() -> first.getContext().isLeader());
        LockRegistryLeaderInitiator second = initiator(other);
        // It must stay in the queue. Otherwise the first one may come back before it and lead again.
        second.setHeartBeatMillis(60_000);
        second.start();
        await().until(() ->
                !client.lock("spring-integration/leader").view().waiters().isEmpty());

        faults.expire(client);
        await().until(() -> second.getContext().isLeader());
        await().until(() -> !first.getContext().isLeader());

        second.stop();
        await().until(() -> first.getContext().isLeader());
        first.stop();
    }

    private static LockRegistryLeaderInitiator initiator(QuorateLockRegistry locks) {
        LockRegistryLeaderInitiator initiator = new LockRegistryLeaderInitiator(locks);
        initiator.setApplicationEventPublisher(event -> {});
        initiator.setHeartBeatMillis(10);
        initiator.setBusyWaitMillis(1);
        return initiator;
    }

    private interface Task<T> {
        T run() throws InterruptedException;
    }

    /** Fails with the exception of the task as the cause. */
    private static <T> T inAnotherThread(Task<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        new Thread(() -> {
                    try {
                        result.complete(task.run());
                    } catch (Throwable e) {
                        result.completeExceptionally(new CompletionException(e));
                    }
                })
                .start();
        return result.join();
    }

    @Test
    void anyWaitTimeAcquiresAFreeLockOfAnyKey() throws InterruptedException {
        for (String key : List.of("", "x".repeat(10_000))) {
            Lock lock = registry.obtain(key);
            for (long days : List.of(Long.MIN_VALUE, -1L, 0L, Long.MAX_VALUE)) {
                assertThat(lock.tryLock(days, TimeUnit.DAYS)).isTrue();
                lock.unlock();
            }
        }
    }
}
