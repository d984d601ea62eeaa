package io.quorate.remote.testing;

import static io.quorate.remote.testing.MeasuredClients.openCurator;
import static io.quorate.remote.testing.MeasuredClients.openQuorate;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.support.Full;
import io.quorate.value.AtomicValue.Versioned;
import io.quorate.value.DistributedAtomicLong;
import io.quorate.value.IdGenerator;
import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.atomic.AtomicValue;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Compares the atomic long with Curator's on the same server, and counts the writes of ids. */
@Full
class ValueRoundTripsTest {

    private final List<AutoCloseable> opened = new ArrayList<>();
    private ZooKeeperServers servers;
    private ZooKeeperProxy proxy;
    private DistributedAtomicLong ours;
    private ZooKeeperProxy curatorProxy;
    private org.apache.curator.framework.recipes.atomic.DistributedAtomicLong theirs;

    @BeforeEach
    void start() throws Exception {
        servers = ZooKeeperServers.standalone();
        opened.add(servers);
        proxy = proxy();
        ours = client(proxy.connectString()).atomicLong("stock");
        ours.addAndGet(1);
        curatorProxy = proxy();
        theirs = curatorLong(curatorProxy.connectString());
        theirs.increment();
    }

    @AfterEach
    void stop() throws Exception {
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
    }

    @Test
    void additionTakesOneRoundTrip() throws Exception {
        Counts ofOurs = proxy.measure(() -> ours.addAndGet(1));
        Counts ofTheirs = curatorProxy.measure(theirs::increment);

        assertThat(ofOurs.requests()).as(ofOurs.toString()).isOne();
        assertThat(ofTheirs.roundTrips())
                .as("the baseline is what we say it is")
                .isEqualTo(2);
    }

    @Test
    void additionWithLostReplyCountsOnce() throws Exception {
        proxy.cutAfterRequest(frame -> frame.op() == Operation.MULTI);
        long sum = ours.addAndGet(1);
        curatorProxy.cutAfterRequest(frame -> frame.op() == Operation.SET_DATA);
        AtomicValue<Long> curatorSum = theirs.increment();

        assertThat(sum).isEqualTo(2);
        assertThat(ours.get()).isEqualTo(2);
        assertThat(curatorSum.succeeded()).isTrue();
        assertThat(theirs.get().postValue())
                .as("Curator counts the addition twice")
                .isEqualTo(3);
    }

    @Test
    void counterSurvivesVersionOverflow() throws Exception {
        Versioned<Long> old = ours.getVersioned();
        servers.setVersion("/atomic-longs/stock", Integer.MAX_VALUE - 1);
        DistributedAtomicLong number = client(servers.connectString()).atomicLong("stock");

        for (int i = 2; i < 6; i++) {
            assertThat(number.addAndGet(1)).isEqualTo(i);
        }
        assertThat(ours.compareAndSet(old, 100L)).isFalse();
        assertThat(ours.addAndGet(1)).isEqualTo(6);
    }

    @Test
    void thousandIdsTakeOneWrite() throws Exception {
        IdGenerator orders = client(proxy.connectString()).idGenerator("orders");
        orders.next();
        proxy.awaitQuiet();

        Counts counts = proxy.measure(() -> {
            for (int i = 0; i < 10 * IdGenerator.BLOCK_SIZE; i++) {
                orders.next();
            }
        });

        // Up to four blocks are reserved ahead of time.
        assertThat(counts.writes()).as(counts.toString()).isBetween(10, 14);
        assertThat(counts.reads()).isZero();
    }

    private ZooKeeperProxy proxy() throws Exception {
        ZooKeeperProxy started = ZooKeeperProxy.start(servers.leaderAddress());
        opened.add(started);
        return started;
    }

    private Quorate client(String connectString) throws InterruptedException {
        Quorate client = openQuorate(connectString);
        opened.add(client);
        return client;
    }

    private org.apache.curator.framework.recipes.atomic.DistributedAtomicLong curatorLong(String connectString)
            throws InterruptedException {
        RetryNTimes atOnce = new RetryNTimes(1_000, 1);
        CuratorFramework client = openCurator(connectString, atOnce);
        opened.add(client);
        return new org.apache.curator.framework.recipes.atomic.DistributedAtomicLong(client, "/curator/stock", atOnce);
    }
}
