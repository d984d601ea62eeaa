package io.quorate.port;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.testing.InstanceSpec;
import io.quorate.embedded.testing.TestingCluster;
import io.quorate.embedded.testing.TestingServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryNTimes;
import org.apache.curator.utils.CloseableUtils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A test class as applications have it. It also runs with {@code org.apache.curator.test} instead of
 * {@code io.quorate.embedded.testing} in its imports.
 */
final class MigratedTest {

    private static final long LIMIT_SECONDS = 60;

    private TestingServer server;
    private CuratorFramework client;

    @BeforeEach
    void setUp() throws Exception {
        server = new TestingServer();
        client = newClient(server.getConnectString());
    }

    private static CuratorFramework newClient(String connectString) {
        CuratorFramework client = CuratorFrameworkFactory.newClient(connectString, new RetryNTimes(1_000, 20));
        client.start();
        return client;
    }

    @AfterEach
    void tearDown() {
        CloseableUtils.closeQuietly(client);
        CloseableUtils.closeQuietly(server);
    }

    @Test
    void clientReconnectsAfterARestartAndFindsItsData() throws Exception {
        BlockingQueue<ConnectionState> states = new LinkedBlockingQueue<>();
        client.getConnectionStateListenable().addListener((framework, state) -> states.add(state));
        client.create().creatingParentsIfNeeded().forPath("/app/config", "v1".getBytes(StandardCharsets.UTF_8));

        try {
            server.stop();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        assertThat(nextButConnected(states)).isEqualTo(ConnectionState.SUSPENDED);
        server.restart();

        assertThat(client.getData().forPath("/app/config")).asString().isEqualTo("v1");
        assertThat(states.poll(LIMIT_SECONDS, TimeUnit.SECONDS)).isEqualTo(ConnectionState.RECONNECTED);
    }

    /** The client may have connected before the listener was there, or after it. */
    private static @Nullable ConnectionState nextButConnected(BlockingQueue<ConnectionState> states)
            throws InterruptedException {
        ConnectionState next = states.poll(LIMIT_SECONDS, TimeUnit.SECONDS);
        return next == ConnectionState.CONNECTED ? states.poll(LIMIT_SECONDS, TimeUnit.SECONDS) : next;
    }

    @Test
    void clusterSurvivesTheServerOfItsClient() throws Exception {
        try (TestingCluster cluster = new TestingCluster(3)) {
            cluster.start();
            try (CuratorFramework ofCluster = newClient(cluster.getConnectString())) {
                ofCluster.create().forPath("/before");
                InstanceSpec connected = requireNonNull(cluster.findConnectionInstance(
                        ofCluster.getZookeeperClient().getZooKeeper()));
                assertThat(cluster.killServer(connected)).isTrue();
                ofCluster.create().orSetData().forPath("/after");
                assertThat(cluster.restartServer(connected)).isTrue();
                assertThat(ofCluster.getChildren().forPath("/")).contains("before", "after");
            }
        }
    }
}
