package io.quorate.remote.testing;

import static io.quorate.remote.testing.Conditions.await;
import static io.quorate.remote.testing.MeasuredClients.openQuorate;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.leader.LeaderLatch;
import io.quorate.support.Gate;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Counts the round trips of each step of a leader latch. */
@Gate
class LeaderRoundTripsTest {

    @Test
    void everyStepCostsWhatWePublish() throws Exception {
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                ZooKeeperProxy firstProxy = ZooKeeperProxy.start(servers.leaderAddress());
                ZooKeeperProxy nextProxy = ZooKeeperProxy.start(servers.leaderAddress());
                Quorate earlier = openQuorate(servers.connectString());
                Quorate firstClient = openQuorate(firstProxy.connectString());
                Quorate nextClient = openQuorate(nextProxy.connectString())) {
            // The first candidate creates the queue.
            try (LeaderLatch latch = earlier.leaderLatch("billing")) {
                lead(latch);
            }
            awaitCandidates(servers, 0);

            LeaderLatch first = firstClient.leaderLatch("billing");
            assertRoundTrips(firstProxy.measure(() -> lead(first)), 1);

            LeaderLatch next = nextClient.leaderLatch("billing");
            Recording queueing = nextProxy.startCounting();
            next.start();
            awaitCandidates(servers, 2);
            assertRoundTrips(queueing.stop(), 2);
            assertThat(next.hasLeadership()).isFalse();

            Recording atFirst = firstProxy.startCounting();
            Recording atNext = nextProxy.startCounting();
            first.close();
            next.await(Duration.ofSeconds(20));
            assertRoundTrips(atNext.stop(), 0);
            assertRoundTrips(atFirst.stop(), 1);
        }
    }

    private static void lead(LeaderLatch latch) throws InterruptedException {
        latch.start();
        latch.await(Duration.ofSeconds(20));
    }

    private static void assertRoundTrips(Counts counts, int expected) {
        assertThat(counts.roundTripsWithoutReadingOwnEntries())
                .as(counts.toString())
                .isEqualTo(expected);
    }

    private static void awaitCandidates(ZooKeeperServers servers, int count) {
        await().until(() -> servers.ephemeralsBelow("/leaders/billing").size() == count);
    }
}
