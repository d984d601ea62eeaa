package io.quorate.remote.testing;

import static io.quorate.remote.testing.MeasuredClients.openCurator;
import static io.quorate.remote.testing.MeasuredClients.openQuorate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.barrier.Arrival;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.support.Full;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.barriers.DistributedDoubleBarrier;
import org.junit.jupiter.api.Test;

/**
 * Counts the frames of the last of three parties that enter a barrier and leave it, and compares them with Curator's
 * double barrier in the same run. Each counts its second round. The clients have different owner names, so that none is
 * asked for a sign of life.
 */
@Full
class BarrierRoundTripsTest {

    private static final int PARTIES = 3;
    private static final Duration LONG = Duration.ofSeconds(30);

    /** The frames for entering and for leaving. */
    private record Round(Counts entering, Counts leaving) {}

    @Test
    void lastPartyEntersAndLeavesInFewerRoundTripsThanCurators() throws Exception {
        Round ours;
        Round theirs;
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                ZooKeeperProxy proxy = ZooKeeperProxy.start(servers.leaderAddress());
                Quorate others = Quorate.builder().ownerName("others").open("zookeeper://" + servers.connectString());
                Quorate client = openQuorate(proxy.connectString())) {
            ours(proxy, others, client);
            ours = ours(proxy, others, client);
        }
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                ZooKeeperProxy proxy = ZooKeeperProxy.start(servers.leaderAddress());
                CuratorFramework others = openCurator(servers.connectString());
                CuratorFramework client = openCurator(proxy.connectString())) {
            ExecutorService threads = Executors.newCachedThreadPool();
            try {
                theirs(proxy, threads, others, client);
                theirs = theirs(proxy, threads, others, client);
            } finally {
                threads.shutdownNow();
            }
        }
        int entering = awaitedToEnter(ours.entering());
        int leaving = awaitedToLeave(ours.leaving());
        assertThat(entering).as(ours.entering().toString()).isLessThanOrEqualTo(2);
        // A notification that overtakes the reply saves one.
        assertThat(leaving).as(ours.leaving().toString()).isLessThanOrEqualTo(2);
        assertThat(theirs.entering().roundTrips())
                .as("the baseline is what we say it is")
                .isBetween(3, 4);
        assertThat(theirs.leaving().roundTrips()).isBetween(3, 5);
    }

    /** Counts up to the commit that opens the round. The caller does not wait for the watch that follows. */
    private static int awaitedToEnter(Counts entering) {
        List<Frame> trace = entering.trace();
        int last = 0;
        for (int i = 0; i < trace.size(); i++) {
            last = trace.get(i).op().isWrite() ? i : last;
        }
        return RoundTrips.in(trace.subList(0, last + 1), request -> true);
    }

    /** Counts without the removal of the watch and the ticket, for which the caller does not wait. */
    private static int awaitedToLeave(Counts leaving) {
        return RoundTrips.in(
                leaving.trace(),
                request -> request.op() != Operation.REMOVE_WATCHES && request.op() != Operation.DELETE);
    }

    private static Round ours(ZooKeeperProxy proxy, Quorate others, Quorate client) throws Exception {
        DistributedBarrier last = DistributedBarrier.of(client, "phase", PARTIES);
        List<CompletableFuture<Arrival>> waiting = new ArrayList<>();
        try (Watcher<SortedMap<Key, Entry>> queue = others.watch(Key.of("/barriers/phase"))) {
            for (int i = 1; i < PARTIES; i++) {
                waiting.add(DistributedBarrier.of(others, "phase", PARTIES).enterAsync(LONG));
            }
            queue.await(entries -> entries.size() == PARTIES, LONG);
            Recording recording = proxy.startCounting();
            Arrival arrival = last.enter(LONG);
            Counts entering = recording.stop();
            for (CompletableFuture<Arrival> each : waiting) {
                each.get(10, TimeUnit.SECONDS).leaveAsync(LONG);
            }
            queue.await(
                    entries -> entries.values().stream()
                                    .filter(entry -> entry.modRevision() > entry.createRevision())
                                    .count()
                            == PARTIES,
                    LONG);
            recording = proxy.startCounting();
            arrival.leave(LONG);
            return new Round(entering, recording.stop());
        }
    }

    private static Round theirs(
            ZooKeeperProxy proxy, ExecutorService threads, CuratorFramework others, CuratorFramework client)
            throws Exception {
        DistributedDoubleBarrier last = new DistributedDoubleBarrier(client, "/phase", PARTIES);
        List<DistributedDoubleBarrier> barriers = new ArrayList<>();
        List<Future<?>> steps = new ArrayList<>();
        for (int i = 1; i < PARTIES; i++) {
            DistributedDoubleBarrier barrier = new DistributedDoubleBarrier(others, "/phase", PARTIES);
            barriers.add(barrier);
            steps.add(threads.submit(() -> {
                barrier.enter();
                return null;
            }));
        }
        await().until(() -> children(others) == PARTIES - 1);
        Recording recording = proxy.startCounting();
        last.enter();
        Counts entering = recording.stop();
        for (Future<?> step : steps) {
            step.get(10, TimeUnit.SECONDS);
        }
        List<Future<?>> leaving = new ArrayList<>();
        for (DistributedDoubleBarrier barrier : barriers) {
            leaving.add(threads.submit(() -> {
                barrier.leave();
                return null;
            }));
        }
        await().until(() -> children(others) <= PARTIES);
        recording = proxy.startCounting();
        last.leave();
        Counts left = recording.stop();
        for (Future<?> step : leaving) {
            step.get(10, TimeUnit.SECONDS);
        }
        return new Round(entering, left);
    }

    private static int children(CuratorFramework client) throws Exception {
        return client.checkExists().forPath("/phase") == null
                ? 0
                : client.getChildren().forPath("/phase").size();
    }
}
