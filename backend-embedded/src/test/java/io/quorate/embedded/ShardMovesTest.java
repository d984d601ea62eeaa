package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.shard.ShardOwner;
import io.quorate.support.Full;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Few shards move when a member of a large group joins, leaves or restarts. */
@Full
class ShardMovesTest {

    private final List<Quorate> clients = new ArrayList<>();

    /** How many tasks run at the moment, and how many have begun. */
    private final AtomicInteger running = new AtomicInteger();

    private final AtomicInteger begun = new AtomicInteger();

    private EmbeddedEnsemble ensemble = EmbeddedEnsemble.of(
            EnsembleOptions.builder(3).connectionTimeout(Duration.ofSeconds(30)).build());

    @BeforeEach
    void startEnsemble() {
        ensemble = ensemble.start();
    }

    @AfterEach
    void closeAll() {
        CompletableFuture.allOf(clients.stream().map(Quorate::closeAsync).toArray(CompletableFuture<?>[]::new))
                .join();
        ensemble.close();
    }

    private Quorate open(String name, Duration sessionTimeout) throws InterruptedException {
        Quorate client =
                Quorate.builder().ownerName(name).sessionTimeout(sessionTimeout).open(ensemble.backend());
        clients.add(client);
        return client;
    }

    private ShardOwner start(Quorate client, int shards, Duration returnGrace) {
        ShardOwner owner = ShardOwner.builder("carts", shards)
                .returnGrace(returnGrace)
                .asyncTask(shard -> {
                    CompletableFuture<Void> end = new CompletableFuture<>();
                    begun.incrementAndGet();
                    running.incrementAndGet();
                    shard.onStop(() -> {
                        running.decrementAndGet();
                        end.complete(null);
                    });
                    return end;
                })
                .build(client);
        owner.start();
        return owner;
    }

    private static void await(String what, java.util.function.BooleanSupplier condition) {
        Awaitility.await(what)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(60))
                .until(condition::getAsBoolean);
    }

    /**
     * Waits until each member serves its share of all shards, and returns how many tasks have begun since the last
     * call.
     */
    private int settled(List<ShardOwner> owners, int shards) {
        int fewest = shards / owners.size();
        await(
                shards + " shards are shared by " + owners.size(),
                () -> running.get() == shards
                        && owners.stream().allMatch(owner -> {
                            int size = owner.shards().size();
                            return size == fewest || size == fewest + 1;
                        }));
        return begun.getAndSet(0);
    }

    @Test
    void only24Of1024ShardsMoveWhenA41stMemberJoinsAndNoneInTenRestarts() throws Exception {
        Duration timeout = Duration.ofSeconds(60);
        Duration grace = Duration.ofSeconds(60);
        List<ShardOwner> owners = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            owners.add(start(open("member-" + i, timeout), 1024, grace));
        }
        settled(owners, 1024);

        owners.add(start(open("last", timeout), 1024, Duration.ZERO));
        int moved = settled(owners, 1024);

        ShardOwner last = owners.remove(40);
        int orphans = last.shards().size();
        last.closeAsync().join();
        int movedByLeave = settled(owners, 1024);

        int restarted = 0;
        int begunByRestarts = 0;
        for (int i = 0; i < 10; i++) {
            ShardOwner leaving = owners.get(i);
            restarted += leaving.shards().size();
            leaving.closeAsync().join();
            clients.get(i).close();
            owners.set(i, start(open("member-" + i, timeout), 1024, grace));
            begunByRestarts += settled(owners, 1024);
        }
        assertThat(moved).isLessThanOrEqualTo(26);
        assertThat(movedByLeave).isEqualTo(orphans);
        assertThat(begunByRestarts).as("only the restarted members begin").isEqualTo(restarted);
    }
}
