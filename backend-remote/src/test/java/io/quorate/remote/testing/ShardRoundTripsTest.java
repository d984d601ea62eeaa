package io.quorate.remote.testing;

import static io.quorate.remote.testing.MeasuredClients.openQuorate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.shard.ShardOwner;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Counts the frames for moving shards from one member to another. Curator has no recipe for this. */
@Gate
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

            System.out.printf(
                    Locale.ROOT,
                    "%n%d of %d shards move to a new member: it sends %d requests, %d of them writes; the old one sends %d, %d of them writes%n",
                    MOVED,
                    SHARDS,
                    ofNew.requests(),
                    ofNew.writes(),
                    ofOld.requests(),
                    ofOld.writes());
            // The new member joins, and stands for each shard. The old one releases each. One of the two plans the
            // moves, a
            // tenth at a time: usually the old one, and on a busy machine sometimes the new one.
            assertThat(ofNew.writes()).isGreaterThan(MOVED);
            assertThat(ofOld.writes()).isGreaterThanOrEqualTo(MOVED);
            assertThat(ofNew.writes() + ofOld.writes()).isLessThanOrEqualTo(2 * MOVED + 13);
            assertThat(ofNew.requests() + ofOld.requests()).isLessThan(10 * MOVED);
        }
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
