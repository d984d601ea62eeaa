package io.quorate.embedded;

import static io.quorate.embedded.BlockedCallbacksTable.DAILY;
import static io.quorate.embedded.BlockedCallbacksTable.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.BackendUnavailableException;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.embedded.BlockedCallbacksTable.Row;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.lease.LockLease;
import io.quorate.recipe.RecipeState;
import io.quorate.recipes.testing.CallbackMethods;
import io.quorate.recipes.testing.ReachableObjects;
import io.quorate.spi.EventLoop;
import io.quorate.support.Gate;
import io.quorate.testing.AlteredBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Blocks each callback of the public API for good, on one client with the default executors. */
@Gate
final class BlockedCallbacksTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int EVENTS = 20;

    private static final String WITHOUT_ROW = String.join(
            "|",
            // The listener of the client blocks in each test.
            "Quorate.Builder.listener",
            // These use no thread of a client.
            "FencingGate.*",
            "GuardedBackend.onChange");

    private final EmbeddedEnsemble ensemble =
            EmbeddedEnsemble.of(EnsembleOptions.builder(1).build());
    private final ExecutorService callers = Executors.newCachedThreadPool();
    private final CompletableFuture<Boolean> testEnded = new CompletableFuture<>();
    private final List<BlockingUser> users = new ArrayList<>();
    private Quorate client;
    private Quorate other;

    @BeforeEach
    void open() throws InterruptedException {
        other = Quorate.open(ensemble.start().backend());
        client = Quorate.builder()
                // A close waits so long for blocked threads.
                .operationTimeout(Duration.ofSeconds(1))
                .listener(event -> testEnded.join())
                .open(AlteredBackend.intercepting(
                        ensemble.backend(),
                        (target, method, arguments, call) -> method.startsWith("enqueue")
                                        && arguments.toString().contains(BlockedCallbacksTable.OVERLOADED)
                                ? CompletableFuture.failedFuture(new BackendUnavailableException("overloaded", null))
                                : call.get()));
    }

    @AfterEach
    void close() {
        testEnded.complete(true);
        users.forEach(user -> user.released.complete(true));
        client.close();
        other.close();
        ensemble.close();
        callers.shutdownNow();
    }

    private BlockingUser user(String name) {
        BlockingUser user = new BlockingUser(client, other, name + "-" + users.size());
        users.add(user);
        return user;
    }

    @Test
    void everyCallbackHasARow() {
        assertThat(CallbackMethods.all())
                .filteredOn(method -> !method.matches(WITHOUT_ROW))
                .as("methods that take a callback: add a row to BlockedCallbacksTable")
                .hasSameElementsAs(
                        BlockedCallbacksTable.rows().stream().map(Row::method).toList());
    }

    @Test
    void clientWorksAndClosesWhileAllCallbacksBlock() throws InterruptedException {
        LockLease lease = client.lock("held").acquire(LONG);
        for (Row row : BlockedCallbacksTable.rows()) {
            BlockingUser user = user(row.method());
            callers.execute(() -> run(row, user));
            assertThat(user.blocked).as("%s is called", user.name).succeedsWithin(TIMEOUT);
            assertThat(callers.submit(() -> useOtherRecipes(lease)))
                    .as("other recipes beside %s", user.name)
                    .succeedsWithin(TIMEOUT);
        }

        Map<String, Integer> before = tasks();
        for (int i = 0; i < EVENTS; i++) {
            users.forEach(user -> assertThat(user.event.get()).as(user.name).succeedsWithin(TIMEOUT));
        }
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(tasks())
                        .allSatisfy((type, count) -> assertThat(count - before.getOrDefault(type, 0))
                                .as(type)
                                .isLessThan(EVENTS)));
        users.forEach(user -> assertThat(user.blockedThreads).as(user.name).hasValue(1));
        assertThat(lease.isHeld()).isTrue();

        assertThat(callers.submit(client::close)).succeedsWithin(TIMEOUT);
        other.lock("held").acquire(TIMEOUT).close();
    }

    private static void run(Row row, BlockingUser user) {
        while (!user.blocked.isDone()) {
            try {
                row.scenario().run(user);
                return;
            } catch (TimeoutExceededException e) {
                // A busy machine can exceed the short operation timeout.
            } catch (Exception e) {
                user.blocked.completeExceptionally(e);
            }
        }
    }

    /** Needs the event loop, a callback thread, the timer and the lock of the breakers. The commit renews the lease. */
    private void useOtherRecipes(LockLease lease) {
        client.commitAsync(Commit.builder()
                        .guard(lease.guard())
                        .create(Key.of("/write-" + users.size()), null)
                        .build())
                .join();
        client.lock("free").callAsync(CompletableFuture::completedFuture).join();
        client.circuitBreaker("new-" + users.size()).run(() -> {});
        CompletableFuture<Boolean> timer = new CompletableFuture<>();
        client.context().schedule(Duration.ZERO, () -> timer.complete(true));
        timer.join();
    }

    /**
     * Counts the lambdas of recipes, which include their waiting tasks. The client's events and the history of a
     * configuration have their own limits. Counts on the event loop, because the count misses a timer that is replaced
     * meanwhile.
     */
    private Map<String, Integer> tasks() {
        EventLoop loop = client.context().session().join().eventLoop();
        Map<String, Integer> counts = Awaitility.await()
                .atMost(TIMEOUT)
                .ignoreExceptionsMatching(e -> e.getCause() instanceof ConcurrentModificationException)
                .until(
                        () -> CompletableFuture.supplyAsync(() -> ReachableObjects.count(client, Set.of()), loop)
                                .join(),
                        any -> true);
        counts.keySet()
                .removeIf(type ->
                        !type.contains("Lambda") || type.matches(".*\\.(embedded|client.Events|RevisionLoader).*"));
        return counts;
    }

    @Test
    void jobLeavesAnEvictedInstanceWhileItsTaskBlocks() throws InterruptedException {
        BlockingUser user = user("job");
        ScheduledJob job =
                BlockedCallbacksTable.job(user, DAILY).asyncTask(user::stage).build(client);
        job.start();
        job.runNowAsync();
        assertThat(user.blocked).succeedsWithin(TIMEOUT);
        other.commit(Commit.builder()
                .delete(job.leadership().orElseThrow().guard().key())
                .build());
        Awaitility.await().atMost(TIMEOUT).until(() -> job.state() == RecipeState.DEGRADED);

        // The instances take turns, so the blocked one would lead before the last of these runs.
        AtomicInteger runs = new AtomicInteger();
        ScheduledJob healthy = BlockedCallbacksTable.job(user, DAILY)
                .task(run -> runs.incrementAndGet())
                .build(other);
        healthy.start();
        Awaitility.await().atMost(TIMEOUT).until(() -> {
            healthy.runNow();
            return runs.get() > 3;
        });
    }

    @Test
    void termEndsIfAListenerKeepsItsTaskFromStarting() {
        BlockingUser user = user("election");
        CompletableFuture<Leadership> started = new CompletableFuture<>();
        LeaderElection election = BlockedCallbacksTable.election(user)
                .requeue(LeaderElection.Requeue.NEVER)
                .asyncTask(term -> CompletableFuture.completedFuture(started.complete(term)))
                .build(client);
        election.onElected(user::returning);
        election.start();
        assertThat(user.blocked).succeedsWithin(TIMEOUT);

        try (LeaderLatch next = other.leaderLatch(user.name)) {
            next.start();
            assertThat(next.awaitAsync()).succeedsWithin(TIMEOUT);
            user.released.complete(true);
            Awaitility.await().atMost(TIMEOUT).until(election::isWaiting);
            assertThat(started).isNotDone();
        }

        assertThat(started).succeedsWithin(TIMEOUT);
    }
}
