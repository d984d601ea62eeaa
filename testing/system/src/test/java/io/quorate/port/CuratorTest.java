package io.quorate.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.nodes.PersistentNode;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Curator and its recipes on an ensemble in this process. */
@Gate
final class CuratorTest {

    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(3).start();
    private final ZooKeeperPort port = ensemble.openZooKeeperPort();
    private final List<CuratorFramework> clients = new ArrayList<>();

    @AfterEach
    void close() {
        clients.forEach(CuratorFramework::close);
        ensemble.close();
    }

    private CuratorFramework client() {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(port.connectString())
                .sessionTimeoutMs(10_000)
                .retryPolicy(new RetryNTimes(100, 20))
                .build();
        client.start();
        clients.add(client);
        return client;
    }

    @Test
    void mutexIsHeldByOneClientAtATime() throws Exception {
        InterProcessMutex first = new InterProcessMutex(client(), "/locks/one");
        InterProcessMutex second = new InterProcessMutex(client(), "/locks/one");
        first.acquire();
        assertThat(second.acquire(50, TimeUnit.MILLISECONDS)).isFalse();
        first.release();
        assertThat(second.acquire(LIMIT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
        second.release();
    }

    @Test
    void latchPassesOnWhenTheLeaderLeaves() throws Exception {
        LeaderLatch first = new LeaderLatch(client(), "/latch");
        LeaderLatch second = new LeaderLatch(client(), "/latch");
        first.start();
        first.await();
        second.start();
        assertThat(second.await(50, TimeUnit.MILLISECONDS)).isFalse();
        first.close();
        assertThat(second.await(LIMIT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
        second.close();
    }

    /** The next user of a lock finds its parent, with its access list. */
    @Test
    void emptyContainerStaysForAMoment() throws Exception {
        CuratorFramework client = client();
        client.createContainers("/locks");
        client.create().forPath("/locks/first");
        long emptied = System.nanoTime();
        client.delete().forPath("/locks/first");

        await().atMost(LIMIT).until(() -> client.checkExists().forPath("/locks") == null);

        assertThat(Duration.ofNanos(System.nanoTime() - emptied)).isGreaterThan(Duration.ofSeconds(1));
    }

    @Test
    void cacheFollowsChangesOfAnotherClient() throws Exception {
        CuratorFramework writer = client();
        try (CuratorCache cache = CuratorCache.build(client(), "/cached")) {
            cache.start();
            writer.create().creatingParentsIfNeeded().forPath("/cached/a/b", new byte[] {1});
            writer.setData().forPath("/cached/a/b", new byte[] {2});
            await().atMost(LIMIT)
                    .until(() -> cache.get("/cached/a/b")
                            .filter(data -> data.getData()[0] == 2)
                            .isPresent());
            writer.delete().deletingChildrenIfNeeded().forPath("/cached/a");
            await().atMost(LIMIT).until(() -> cache.size() == 1);
        }
    }

    @Test
    void persistentNodeReturnsAfterTheSessionHasExpired() throws Exception {
        CuratorFramework client = client();
        Queue<ConnectionState> states = new ConcurrentLinkedQueue<>();
        client.getConnectionStateListenable().addListener((framework, state) -> states.add(state));
        try (PersistentNode node = new PersistentNode(client, CreateMode.EPHEMERAL, false, "/present", new byte[0])) {
            node.start();
            assertThat(node.waitForInitialCreate(LIMIT.toMillis(), TimeUnit.MILLISECONDS))
                    .isTrue();
            long session = client.getZookeeperClient().getZooKeeper().getSessionId();
            port.expire(session);
            CuratorFramework other = client();
            await().atMost(LIMIT).until(() -> {
                var stat = other.checkExists().forPath("/present");
                return stat != null && stat.getEphemeralOwner() != session;
            });
            await().atMost(LIMIT).until(() -> states.contains(ConnectionState.LOST));
        }
    }

    @Test
    void sessionAndWatchesOutliveTheLeader() throws Exception {
        CuratorFramework client = client();
        client.create().withMode(CreateMode.EPHEMERAL).forPath("/mine");
        long session = client.getZookeeperClient().getZooKeeper().getSessionId();
        Queue<String> events = new ConcurrentLinkedQueue<>();
        client.checkExists()
                .usingWatcher((org.apache.zookeeper.Watcher) event -> {
                    if (event.getPath() != null) {
                        events.add(event.getType() + " " + event.getPath());
                    }
                })
                .forPath("/awaited");
        int leader = ensemble.leader().orElseThrow();
        ensemble.kill(leader);
        client.create().orSetData().forPath("/awaited");
        await().atMost(LIMIT).until(() -> events.contains("NodeCreated /awaited"));
        assertThat(client.getZookeeperClient().getZooKeeper().getSessionId()).isEqualTo(session);
        assertThat(client.checkExists().forPath("/mine").getEphemeralOwner()).isEqualTo(session);
        ensemble.start(leader);
        CuratorFramework restarted =
                CuratorFrameworkFactory.newClient(port.connectString(leader), new RetryNTimes(100, 20));
        clients.add(restarted);
        restarted.start();
        assertThat(restarted.checkExists().forPath("/awaited")).isNotNull();
    }
}
