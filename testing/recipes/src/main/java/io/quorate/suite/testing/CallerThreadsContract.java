package io.quorate.suite.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import io.quorate.support.InheritedTenant;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The blocking calls of the main recipes work on each kind of thread, and run no other task of its pool. */
@Isolated("uses all threads of the common pool")
public abstract class CallerThreadsContract extends RecipeContract {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    record Pool(int size) {}

    private final Queue<CompletableFuture<?>> tasks = new ConcurrentLinkedQueue<>();
    private final Set<Thread> busy = ConcurrentHashMap.newKeySet();
    private final AtomicInteger sum = new AtomicInteger();

    static Stream<Named<ExecutorService>> pools() {
        return Stream.of(
                Named.of("common pool", ForkJoinPool.commonPool()),
                Named.of("fixed pool", Executors.newFixedThreadPool(4)),
                Named.of("virtual threads", Executors.newVirtualThreadPerTaskExecutor()));
    }

    /** The common pool has 256 spare threads. */
    @ParameterizedTest
    @MethodSource("pools")
    void moreWaitersThanThreadsAllGetTheLock(ExecutorService pool) throws InterruptedException {
        DistributedLock lock = patient("a").lock("sum");

        start(pool, () -> {
            for (int i = 0; i < 400; i++) {
                start(pool, () -> lock.run(lease -> sum.set(sum.get() + 1)));
            }
        });
        awaitTasks(pool);

        assertThat(sum).hasValue(400);
        lock.acquire(LIMIT).close();
    }

    @ParameterizedTest
    @MethodSource("pools")
    void taskOfAHolderDoesNotReenterItsLock(ExecutorService pool) {
        Quorate client = patient("a");
        DistributedLock lock = client.lock("sum");

        for (int i = 0; i < 30; i++) {
            start(
                    pool,
                    () -> lock.run(lease -> {
                        int before = sum.get();
                        start(pool, () -> lock.run(inner -> sum.set(sum.get() + 1)));
                        client.get(Key.of("any"));
                        sum.set(before + 1);
                    }));
        }
        awaitTasks(pool);

        assertThat(sum).hasValue(60);
    }

    /** The threads of the backend and of its libraries count too. */
    @Test
    void noThreadInheritsTheValuesOfACaller() throws InterruptedException {
        // The fixture may start its servers for the first client.
        open("first").close();
        try (InheritedTenant tenant = InheritedTenant.set()) {
            Quorate client = patient("a");
            CompletableFuture<Boolean> leader = new CompletableFuture<>();
            CompletableFuture<Boolean> listener = new CompletableFuture<>();
            client.startElection("reports", leadership -> leader.complete(tenant.isSet()));
            client.watchConfig("pool").onChange(change -> listener.complete(tenant.isSet()));
            CircuitBreaker breaker = client.circuitBreaker("payments");
            breaker.call(() -> 1);

            assertThat(await(leader)).as("the leader's task has the tenant").isFalse();
            assertThat(await(listener)).as("the listener has the tenant").isFalse();
            client.close();
            assertThat(tenant.heirs()).isEmpty();
        }
    }

    @Test
    void waitersLeaveThreadsOfAPoolToOtherTasks() throws InterruptedException {
        ForkJoinPool pool = new ForkJoinPool(1);
        DistributedLock lock = patient("a").lock("sum");
        LockLease held = lock.acquire();
        start(pool, () -> lock.run(lease -> sum.incrementAndGet()));
        eventually(() -> await(lock.viewAsync()).all().size() == 2, "the only thread waits");

        start(pool, held::close);
        awaitTasks(pool);

        assertThat(sum).hasValue(1);
    }

    @ParameterizedTest
    @MethodSource("pools")
    void callsOfEachRecipeRunNoOtherTask(ExecutorService pool) {
        Quorate client = patient("a");

        start(pool, () -> {
            for (int i = 0; i < 8; i++) {
                String name = "name-" + i;
                start(pool, () -> client.lock("shared").acquire(LIMIT).close());
                start(pool, () -> lead(client));
                start(pool, () -> publishAndWatch(client, name));
                start(pool, () -> override(client.circuitBreaker(name)));
            }
            options("short-lived").open(fixture().backend()).close();
        });

        awaitTasks(pool);
    }

    private static void lead(Quorate client) throws InterruptedException {
        try (LeaderLatch latch = client.leaderLatch("shared")) {
            latch.start();
            assertThat(latch.await(LIMIT).isHeld()).isTrue();
        }
    }

    private static void publishAndWatch(Quorate client, String name) throws InterruptedException {
        client.configPublisher(name).publish(ConfigUpdate.create().set("size", "8"));
        try (ConfigWatcher<Pool> watcher = client.watchConfig(name, Pool.class)) {
            assertThat(watcher.await(LIMIT).value().size()).isEqualTo(8);
        }
    }

    private static void override(CircuitBreaker breaker) throws InterruptedException {
        breaker.override(ManualOverride.forcedOpen("repair", LIMIT));
        breaker.clearOverride();
    }

    private Quorate patient(String owner) {
        return open(owner, fixture().sessionTimeout().multipliedBy(3));
    }

    /** Starts a task that fails if its thread is in the middle of another one. */
    private void start(ExecutorService pool, Executable task) {
        tasks.add(CompletableFuture.runAsync(
                () -> {
                    assertThat(busy.add(Thread.currentThread()))
                            .as("the thread has no other task")
                            .isTrue();
                    try {
                        task.execute();
                    } catch (Throwable e) {
                        throw new AssertionError(e);
                    } finally {
                        busy.remove(Thread.currentThread());
                    }
                },
                pool));
    }

    private void awaitTasks(ExecutorService pool) {
        while (!tasks.isEmpty()) {
            await(tasks.remove());
        }
        pool.shutdown();
    }
}
