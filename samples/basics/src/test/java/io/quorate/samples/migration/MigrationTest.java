package io.quorate.samples.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.leader.Candidate;
import io.quorate.lease.LockLease;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the migration from Curator that {@code docs/coming-from.md} describes, on a real server. */
@Timeout(120)
@Gate
final class MigrationTest {

    private static final String PATH = "/shop/billing";
    private static final String NAME = "billing";

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final TestingServer server;

    MigrationTest() throws Exception {
        server = closeLater(new TestingServer());
    }

    @AfterEach
    void close() throws Exception {
        threads.shutdownNow();
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    private CuratorFramework curator() {
        CuratorFramework curator =
                closeLater(CuratorFrameworkFactory.newClient(server.getConnectString(), new RetryNTimes(100, 100)));
        curator.start();
        return curator;
    }

    private Quorate quorate() throws InterruptedException {
        return closeLater(
                Quorate.open("zookeeper://" + server.getConnectString() + "/shop-quorate?connectionTimeout=60s"));
    }

    @Test
    void recursionDeletesATreeAndNothingBesideIt() throws Exception {
        CuratorFramework curator = curator();
        Quorate quorate = quorate();
        for (String path : List.of("/orders/eu/1", "/orders/eu/2", "/orders/us", "/ordered")) {
            curator.create().creatingParentsIfNeeded().forPath("/shop-quorate" + path);
        }

        DeleteTree.deleteTree(quorate, Key.of("/orders"));

        assertThat(curator.getChildren().forPath("/shop-quorate"))
                .contains("ordered")
                .doesNotContain("orders");
    }

    /** Curator's client may read the names of children whose values are closed to it. */
    @Test
    void childrenAreThoseThatCuratorLists() throws Exception {
        CuratorFramework curator = curator();
        Quorate quorate = quorate();
        curator.create().creatingParentsIfNeeded().forPath("/shop-quorate/orders/open");
        curator.create()
                .withACL(Collections.singletonList(new ACL(Perms.WRITE, new Id("world", "anyone"))))
                .forPath("/shop-quorate/orders/closed");

        assertThat(quorate.children(Key.of("/orders")))
                .extracting(Key::name)
                .containsExactlyInAnyOrderElementsOf(curator.getChildren().forPath("/shop-quorate/orders"));
    }

    private DualLatch dualLatch(CuratorFramework curator) throws Exception {
        DualLatch latch = closeLater(new DualLatch(curator, PATH, quorate(), NAME));
        latch.start();
        return latch;
    }

    private static void until(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(5))
                .until(condition);
    }

    private static void awaitTwoContenders(CuratorFramework curator) {
        until(() -> curator.getChildren().forPath(PATH).size() == 2);
    }

    /** Ends a session in the client first, so that it cannot reconnect, and then on the server. */
    private void expire(CuratorFramework curator) throws Exception {
        ZooKeeper handle = curator.getZookeeperClient().getZooKeeper();
        long id = handle.getSessionId();
        byte[] password = handle.getSessionPasswd();
        handle.getTestable().injectSessionExpiration();
        ZooKeeper twin = new ZooKeeper(server.getConnectString(), 60_000, event -> {}, id, password);
        // Curator may have closed the session already.
        until(() -> twin.getState().isConnected() || !twin.getState().isAlive());
        twin.close();
    }

    @Test
    void leadershipPassesThroughAllThreeVersions() throws Exception {
        CuratorFramework curator = curator();
        LeaderLatch oldest = new LeaderLatch(curator, PATH);
        oldest.start();
        until(oldest::hasLeadership);

        DualLatch dual = dualLatch(curator());
        awaitTwoContenders(curator);
        assertThat(dual.hasLeadership()).isFalse();
        oldest.close();
        until(dual::hasLeadership);

        Candidate newest = closeLater(quorate().leaderLatch(NAME));
        newest.start();
        until(newest::isWaiting);
        DualLatch remaining = dualLatch(curator());
        dual.close();
        until(newest::hasLeadership);

        // The remaining instance has Curator's latch by now, and waits for Quorate's.
        until(() -> newest.view().all().size() == 2);
        assertThat(remaining.hasLeadership()).isFalse();
        newest.close();
        until(remaining::hasLeadership);
    }

    /** If the old leader kept Quorate's latch, each instance would have one latch and neither would lead. */
    @Test
    void otherInstanceLeadsAfterEachExpiryOfCuratorsSession() throws Exception {
        CuratorFramework[] curators = {curator(), curator()};
        DualLatch first = dualLatch(curators[0]);
        until(first::hasLeadership);
        DualLatch[] latches = {first, dualLatch(curators[1])};

        for (int round = 0; round < 3; round++) {
            int leader = round % 2;
            awaitTwoContenders(curators[leader]);

            expire(curators[leader]);

            until(latches[1 - leader]::hasLeadership);
            assertThat(latches[leader].hasLeadership()).isFalse();
        }
    }

    /** For a while each instance has one of the locks, too. That ends with the work of the first holder. */
    @Test
    void lockPassesOnAfterTheExpiryOfCuratorsSession() throws Exception {
        CuratorFramework curator = curator();
        CompletableFuture<LockLease> first = new CompletableFuture<>();
        CompletableFuture<LockLease> second = new CompletableFuture<>();
        CompletableFuture<Boolean> finish = new CompletableFuture<>();
        closeLater(() -> finish.complete(true));
        Future<?> holder = runLocked(curator, lease -> {
            first.complete(lease);
            finish.join();
        });
        LockLease held = first.get();
        Future<?> waiter = runLocked(curator(), second::complete);
        awaitTwoContenders(curator);

        expire(curator);

        Quorate observer = quorate();
        until(() -> observer.lock(NAME).view().all().size() == 2);
        assertThat(second).isNotDone();
        assertThat(held.isHeld()).isTrue();
        finish.complete(true);
        holder.get();
        waiter.get();
        assertThat(second.get().token()).isGreaterThan(held.token());
    }

    private Future<?> runLocked(CuratorFramework curator, Consumer<LockLease> work) throws InterruptedException {
        DualLock lock =
                new DualLock(new InterProcessMutex(curator, PATH), quorate().lock(NAME));
        return threads.submit(() -> {
            lock.run(work);
            return null;
        });
    }
}
