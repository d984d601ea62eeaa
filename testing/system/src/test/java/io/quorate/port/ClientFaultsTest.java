package io.quorate.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.ZooKeeperPort;
import io.quorate.support.Gate;
import io.quorate.testing.junit.Fault;
import io.quorate.testing.junit.Faults;
import io.quorate.testing.junit.QuorateTest;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/** Faults on command hit the clients of the ZooKeeper port that a test names. */
@QuorateTest(members = 3)
@Gate
final class ClientFaultsTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static CuratorFramework client(ZooKeeperPort port) {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(port.connectString())
                .sessionTimeoutMs(60_000)
                .connectionTimeoutMs((int) LIMIT.toMillis())
                .retryPolicy(new RetryNTimes(1_000, 20))
                .build();
        client.start();
        return client;
    }

    private static ZooKeeper handle(CuratorFramework client) throws Exception {
        client.checkExists().forPath("/");
        return client.getZookeeperClient().getZooKeeper();
    }

    @Test
    void expiredSessionIsReplacedAndLosesItsNodes(ZooKeeperPort port, Faults faults) throws Exception {
        try (CuratorFramework client = client(port)) {
            client.create().withMode(CreateMode.EPHEMERAL).forPath("/mine");
            long session = client.getZookeeperClient().getZooKeeper().getSessionId();

            faults.expire(session);

            assertThat(client.checkExists().forPath("/mine")).isNull();
            assertThat(handle(client).getSessionId()).isNotEqualTo(session);
            assertThatThrownBy(() -> faults.expire(session))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("there is no session " + session);
        }
    }

    @Test
    void cutClientStaysAwayUntilTheFaultIsHealed(ZooKeeperPort port, Faults faults) throws Exception {
        try (CuratorFramework client = client(port);
                CuratorFramework other = client(port)) {
            long session = handle(client).getSessionId();
            try (Fault cut = faults.cut(session)) {
                assertThat(port.memberOf(session)).isEmpty();
                other.create().forPath("/meanwhile");
                assertThat(port.memberOf(session)).isEmpty();
                assertThat(cut.isHealed()).isFalse();
            }
            assertThat(client.checkExists().forPath("/meanwhile")).isNotNull();
            assertThat(handle(client).getSessionId()).isEqualTo(session);
        }
    }

    @Test
    void writeWhoseReplyIsLostHasHappened(ZooKeeperPort port, Faults faults) throws Exception {
        try (CuratorFramework client = client(port)) {
            ZooKeeper handle = handle(client);
            faults.loseReplyAfterCommit(handle.getSessionId());

            assertThatThrownBy(() -> handle.create("/once", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                    .isInstanceOf(KeeperException.ConnectionLossException.class);

            assertThat(client.checkExists().forPath("/once")).isNotNull();
            client.setData().forPath("/once", new byte[1]);
        }
    }

    @Test
    void requestsOfADelayedClientTakeLonger(ZooKeeperPort port, Faults faults) throws Exception {
        Duration delay = Duration.ofMillis(100);
        try (CuratorFramework client = client(port)) {
            long session = handle(client).getSessionId();
            long begin = System.nanoTime();
            try (Fault slow = faults.delay(session, delay)) {
                client.create().forPath("/late");
                assertThat(System.nanoTime() - begin).isGreaterThan(delay.toNanos());
                assertThat(slow.isHealed()).isFalse();
            }
            assertThat(client.checkExists().forPath("/late")).isNotNull();
        }
    }

    @RepeatedTest(2)
    void everyTestBeginsWithoutNodes(ZooKeeperPort port) throws Exception {
        try (CuratorFramework client = client(port)) {
            assertThat(client.getChildren().forPath("/")).containsExactly("zookeeper");
            client.create().forPath("/left");
            // No key of Quorate has these paths.
            client.create().creatingParentsIfNeeded().forPath("/quorate/behind");
            client.create().creatingParentsIfNeeded().forPath("/deep".repeat(40));
        }
    }
}
