package io.quorate.recipes.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.Acquirable;
import io.quorate.lease.LockLease;
import io.quorate.spi.Ticket;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Contract of all recipes if several clients use a name for the first time at once. Each test repeats this with new
 * names.
 */
public abstract class FirstUseContract extends RecipeContract {

    private static final int CLIENTS = 4;
    private static final int ROUNDS = 6;

    private final List<Quorate> all = new ArrayList<>();

    @BeforeEach
    void openClients() {
        for (int i = 0; i < CLIENTS; i++) {
            all.add(open("client-" + i));
        }
    }

    /** Begins something by every client, each without waiting for the others, and returns the results. */
    private <T> List<T> atOnce(Function<Quorate, CompletableFuture<T>> use) {
        List<CompletableFuture<T>> begun = all.stream().map(use).toList();
        return begun.stream().map(this::await).toList();
    }

    private void inEachRound(IntFunction<String> name, Consumer<String> test) {
        for (int round = 0; round < ROUNDS; round++) {
            test.accept(name.apply(round));
        }
    }

    @Test
    void ticketsOfANewQueueAreInOneOrder() {
        inEachRound(round -> "/new/" + round + "/a/b", path -> {
            List<Ticket> tickets = atOnce(client ->
                    client.context().session().thenCompose(session -> session.enqueue(Key.of(path), "x", null)));
            assertThat(tickets).extracting(Ticket::revision).doesNotHaveDuplicates();
            assertThat(tickets).extracting(ticket -> ticket.ahead().size()).containsExactlyInAnyOrder(0, 1, 2, 3);
        });
    }

    @Test
    void newLocksHaveOneHolderAtATime() {
        List<BiFunction<Quorate, String, Acquirable<? extends LockLease>>> recipes = List.of(
                Quorate::lock,
                (client, name) -> client.semaphore(name, 1),
                (client, name) -> client.readWriteLock(name).writeLock(),
                (client, name) -> client.multiLock(List.of(name + "/one", name + "/two")));
        for (BiFunction<Quorate, String, Acquirable<? extends LockLease>> recipe : recipes) {
            inEachRound(round -> "first/" + recipes.indexOf(recipe) + "/" + round, name -> {
                AtomicInteger holders = new AtomicInteger();
                List<Integer> seen = atOnce(client -> recipe.apply(client, name)
                        .acquireAsync()
                        .thenCompose(lease -> {
                            int together = holders.incrementAndGet();
                            holders.decrementAndGet();
                            return lease.closeAsync().thenApply(released -> together);
                        }));
                assertThat(seen).containsOnly(1);
            });
        }
    }

    @Test
    void permitsOfANewSemaphoreAreSetByEachClient() {
        inEachRound(round -> "set/" + round, name -> {
            atOnce(client -> client.semaphore(name, 1).setPermitsAsync(2 + all.indexOf(client)));
            assertThat(new HashSet<>(atOnce(client -> client.semaphore(name, 1).permitsAsync())))
                    .singleElement()
                    .satisfies(permits -> assertThat(permits).isBetween(2, 1 + CLIENTS));
        });
    }

    @Test
    void newLeadershipHasOneLeader() {
        inEachRound(round -> "latch/" + round, name -> {
            List<LeaderLatch> latches =
                    all.stream().map(client -> client.leaderLatch(name)).toList();
            latches.forEach(LeaderLatch::start);
            for (int left = latches.size(); left > 0; left--) {
                eventually(() -> latches.stream().anyMatch(LeaderLatch::hasLeadership), "one leads");
                List<LeaderLatch> leaders =
                        latches.stream().filter(LeaderLatch::hasLeadership).toList();
                assertThat(leaders).hasSize(1);
                await(leaders.get(0).closeAsync());
            }
        });
    }

    @Test
    void newConfigurationHasWhatEachClientPublished() {
        inEachRound(round -> "config/" + round, name -> {
            List<ConfigPublisher.Publication> publications = atOnce(client -> client.configPublisher(name)
                    .publishAsync(ConfigUpdate.create().set("key-" + all.indexOf(client), "value")));
            assertThat(publications)
                    .extracting(ConfigPublisher.Publication::revision)
                    .doesNotHaveDuplicates();
            assertThat(await(all.get(0).configPublisher(name).readAsync())
                            .entries()
                            .keys())
                    .containsExactly("key-0", "key-1", "key-2", "key-3");
            assertThat(await(all.get(0).configPublisher(name).historyAsync())).hasSize(CLIENTS);
        });
    }

    @Test
    void newCircuitBreakerIsOverriddenForAllClients() {
        inEachRound(round -> "breaker/" + round, name -> {
            List<CircuitBreaker> breakers =
                    all.stream().map(client -> client.circuitBreaker(name)).toList();
            atOnce(client -> client.circuitBreaker(name)
                    .overrideAsync(ManualOverride.forcedOpen("by " + all.indexOf(client), Duration.ofHours(1))));
            eventually(
                    () -> breakers.stream()
                                    .map(breaker -> breaker.view().override())
                                    .distinct()
                                    .count()
                            == 1,
                    "all see the same override");
            assertThat(breakers.get(0).view().override()).isPresent();
        });
    }

    @Test
    void firstRequestsToLetGoAllReachTheHolder() {
        inEachRound(round -> "revocation/" + round, name -> {
            LockLease lease = await(all.get(0).lock(name).acquireAsync());
            List<String> requests = new CopyOnWriteArrayList<>();
            lease.onRevokeRequested(request -> requests.add(request.reason()));
            assertThat(atOnce(client -> client.lock(name).requestRevocationAsync("please")))
                    .containsOnly(1);
            eventually(() -> !requests.isEmpty(), "the holder is notified");
            await(lease.closeAsync());
        });
    }
}
