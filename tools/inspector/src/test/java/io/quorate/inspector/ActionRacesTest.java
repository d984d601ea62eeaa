package io.quorate.inspector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedSemaphore;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Changes the state after an action has read it and before the action commits. */
final class ActionRacesTest {

    private static final Duration WAIT_LIMIT = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);

    private final EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
    private final FreezingBackend backend = new FreezingBackend(ensemble.backend());
    private final Quorate ben = Quorate.builder().ownerName("ben").openLazily(ensemble.backend());
    private final Quorate tool = Quorate.builder().operationTimeout(WAIT_LIMIT).openLazily(backend);
    private final StateCache cache = new StateCache(tool);
    private final Actions actions = new Actions(
            tool,
            cache,
            new ConfigEditor(tool, cache.rollouts, InspectorOptions.builder().build()));

    @AfterEach
    void close() {
        cache.close();
        tool.close();
        ben.close();
        ensemble.close();
    }

    @Test
    void pauseIsRefused() throws Throwable {
        ScheduledJob job = ScheduledJob.builder("orders", Schedule.every(DAY))
                .task(run -> {})
                .build(ben);
        job.runNow();

        assertRefused(Map.of("action", "pause", "seen", "not paused"), () -> job.pause("do not resume"));

        assertThat(job.view().pause().orElseThrow().reason()).isEqualTo("do not resume");
    }

    @Test
    void overrideIsRefused() throws Throwable {
        assertRefused(
                Map.of("action", "disable", "seen", "no override"),
                () -> CircuitBreaker.overrideByName(ben, "orders", ManualOverride.forcedOpen("broken", DAY)));
    }

    @Test
    void endOfAnOverrideOfPermitsIsRefused() throws Throwable {
        DistributedSemaphore semaphore = ben.semaphore("orders", 4);
        semaphore.setPermits(2);

        assertRefused(
                Map.of("action", "clear-permits", "seen", "overridden with 2 permits"), () -> semaphore.setPermits(0));

        assertThat(semaphore.permitsOverride()).isPresent();
    }

    @Test
    void evictionOfAWaiterIsRefused() throws Throwable {
        try (Quorate ana = Quorate.open(ensemble.backend())) {
            LockLease first = ana.readWriteLock("orders").writeLock().acquire();
            CompletableFuture<LockLease> second =
                    ben.readWriteLock("orders").readLock().acquireAsync();
            await().atMost(WAIT_LIMIT)
                    .until(() -> tool.readWriteLock("orders").view().waiters().size() == 1);
            String token = Long.toString(
                    tool.readWriteLock("orders").view().waiters().get(0).token());

            assertRefused(
                    Map.of("action", "evict", "kind", "READ_WRITE_LOCK", "token", token, "holds", "false"), () -> {
                        first.close();
                        second.join();
                    });

            assertThat(second.join().isHeld()).isTrue();
        }
    }

    private void assertRefused(Map<String, String> fields, Executable change) throws Throwable {
        Map<String, String> order = new HashMap<>(fields);
        order.putAll(Map.of("name", "orders", "confirmed", "orders", "reason", "incident 17"));
        CompletableFuture<Boolean> thaw = new CompletableFuture<>();
        backend.thaw = thaw;
        FutureTask<Map<String, Object>> action = new FutureTask<>(() -> actions.act(order));
        new Thread(action, "operator").start();
        await().atMost(WAIT_LIMIT).until(() -> thaw.getNumberOfDependents() > 0);

        change.execute();
        thaw.complete(true);

        assertThat(action)
                .failsWithin(WAIT_LIMIT)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(StaleViewException.class);
    }
}
