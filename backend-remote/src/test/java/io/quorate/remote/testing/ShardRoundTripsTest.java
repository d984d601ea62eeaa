package io.quorate.remote.testing;

import static io.quorate.remote.testing.MeasuredClients.openQuorate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.shard.ShardOwner;
import io.quorate.support.Full;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Counts the frames for moving shards from one member to another. Curator has no recipe for this. */
@Full
class ShardRoundTripsTest {

    private static final int SHARDS = 100;
    private static final int MOVED = SHARDS / 2;

    @Test
    void shardThatMovesCostsTwoWritesAndAFewReads() throws Exception {
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                ZooKeeperProxy oldProxy = ZooKeeperProxy.start(servers.leaderAddress());
                ZooKeeperProxy newProxy = ZooKeeperProxy.start(servers.leaderAddress());
                Quorate oldClient = openQuorate(oldProxy.connectString());
                Quorate newClient = openQuorate(newProxy.connectString());
                ShardOwner oldOwner = owner(oldClient);
                ShardOwner newOwner = owner(newClient)) {
            oldOwner.start();
            await().until(() -> oldOwner.shards().size() == SHARDS);

            Recording atOld = oldProxy.startCounting();
            Recording atNew = newProxy.startCounting();
            newOwner.start();
            await().until(() -> newOwner.shards().size() == MOVED);
            Counts ofOld = atOld.stop();
            Counts ofNew = atNew.stop();

            // The new member stands for each shard, and the old one releases each. Releases share transactions.
            assertThat(writesOfShards(ofNew)).isEqualTo(MOVED);
            assertThat(ticketsWritten(ofOld)).isEqualTo(MOVED);
            // Each also writes its own entry. The old member plans the moves, a tenth at a time. If it is 200 ms late,
            // as on a busy machine, the new one writes the same plan, and one of the two writes fails.
            assertThat(ofOld.writes()).isLessThanOrEqualTo(MOVED + 13);
            assertThat(ofNew.writes()).isLessThanOrEqualTo(MOVED + 13);
            assertThat(ofNew.requests() + ofOld.requests()).isLessThan(10 * MOVED);
        }
    }

    private static long writesOfShards(Counts counts) {
        return counts.requestFrames().stream()
                .filter(frame ->
                        frame.op().isWrite() && frame.paths().stream().anyMatch(path -> path.contains("/owners/")))
                .count();
    }

    private static long ticketsWritten(Counts counts) {
        return counts.requestFrames().stream()
                .filter(frame -> frame.op().isWrite())
                .flatMap(frame -> frame.paths().stream())
                .filter(path -> path.contains("/owners/"))
                .count();
    }

    private static ShardOwner owner(Quorate client) {
        return ShardOwner.builder("carts", SHARDS)
                .closeTimeout(Duration.ofSeconds(1))
                .asyncTask(shard -> {
                    CompletableFuture<Void> end = new CompletableFuture<>();
                    shard.onStop(() -> end.complete(null));
                    return end;
                })
                .build(client);
    }
}
