package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Key;
import io.quorate.remote.testing.ZooKeeperProxy;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.Backend;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.utils.DefaultZookeeperFactory;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Two proxies of one server stand for two servers. {@link ServerFaultsTest} has real faults and the default timeout.
 */
@Gate
final class StalledServerTest {

    /** ZooKeeper's client itself leaves a silent server after 20 seconds, and a proof lasts for 14. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @AutoClose
    private final ZooKeeperServers server = ZooKeeperServers.standalone(Duration.ofSeconds(2));

    @AutoClose
    private final ZooKeeperProxy first = ZooKeeperProxy.start(server.address(0));

    @AutoClose
    private final ZooKeeperProxy second = ZooKeeperProxy.start(server.address(0));

    private final ZooKeeperOptions.Builder options =
            ZooKeeperOptions.builder(first.connectString() + "," + second.connectString());

    private static final class OwnFactory extends DefaultZookeeperFactory {
        @Override
        public ZooKeeper newZooKeeper(
                String servers, int timeout, Watcher watcher, boolean readOnly, ZKClientConfig config)
                throws IOException {
            return new ZooKeeper(servers, timeout, watcher, config);
        }
    }

    StalledServerTest() throws Exception {}

    @Full
    @Test
    void firstConnectionGetsPastASilentServer() throws Exception {
        first.hang();
        // Each client begins with a random server.
        openWithLongTimeout(12);
    }

    @Full
    @Test
    void firstConnectionWaitsForAWriteOfThreeSeconds() throws Exception {
        first.delay(Duration.ofMillis(1_500));
        second.delay(Duration.ofMillis(1_500));
        openWithLongTimeout(1);
    }

    @Full
    @Test
    void silentReconnectionToOneAddressEndsWhileProven() throws Exception {
        InetSocketAddress address = first.address();
        try (Backend backend = ZooKeeperBackend.create(
                        ZooKeeperOptions.builder(first.connectString()).build());
                Session session = backend.open(
                                SessionOptions.builder("ana").timeout(TIMEOUT).build())
                        .get()) {
            first.close();

            try (ServerSocket silent = new ServerSocket(address.getPort(), 0, address.getAddress());
                    Socket attempt = silent.accept()) {
                assertThat(attempt.getInputStream().readAllBytes()).hasSizeGreaterThan("srvr".length());
            }

            assertThat(session.provenUntilNanos() - session.ticker().nanos()).isPositive();
        }
    }

    @Full
    @Test
    void onlyServerThatAlwaysNeedsSixSecondsIsReachedAgain() throws Exception {
        first.delay(Duration.ofSeconds(3));
        ZooKeeperOptions patient = ZooKeeperOptions.builder(first.connectString())
                .connectionTimeout(TIMEOUT)
                .build();
        try (Backend backend = ZooKeeperBackend.create(patient);
                Session session = backend.open(
                                SessionOptions.builder("ana").timeout(TIMEOUT).build())
                        .get()) {
            for (int i = 0; i < 2; i++) {
                first.dropConnections();

                await().atMost(TIMEOUT).until(() -> session.state() == SessionState.SUSPENDED);
                await().atMost(TIMEOUT).until(() -> session.state() == SessionState.CONNECTED);
            }
            first.delay(Duration.ZERO);
        }
    }

    private void openWithLongTimeout(int sessions) {
        SessionOptions session =
                SessionOptions.builder("ana").timeout(Duration.ofSeconds(40)).build();
        try (Backend backend = ZooKeeperBackend.create(options.build())) {
            assertThat(IntStream.range(0, sessions)
                            .mapToObj(i -> backend.open(session))
                            .toList())
                    .allSatisfy(opening -> assertThat(opening).succeedsWithin(TIMEOUT));
        }
    }

    @Full
    @Test
    void sessionWithItsOwnFactoryLeavesASilentServer() throws Exception {
        options.curator(() -> CuratorFrameworkFactory.builder().zookeeperFactory(new OwnFactory()));
        sessionLeavesASilentServerWhileItIsProven();
    }

    @Test
    void sessionLeavesASilentServerWhileItIsProven() throws Exception {
        try (Backend backend = ZooKeeperBackend.create(options.build());
                Session session = backend.open(
                                SessionOptions.builder("ana").timeout(TIMEOUT).build())
                        .get()) {
            List<Boolean> provenWhenSuspended = new CopyOnWriteArrayList<>();
            session.onState(state -> {
                if (state == SessionState.SUSPENDED) {
                    provenWhenSuspended.add(
                            session.provenUntilNanos() - session.ticker().nanos() > 0);
                }
            });
            (first.connections() > 0 ? first : second).hang();

            await().atMost(TIMEOUT).until(() -> !provenWhenSuspended.isEmpty());
            assertThat(provenWhenSuspended).containsExactly(true);
            assertThat(session.get(Key.of("/absent"), Read.LATEST).get()).isEmpty();
            first.resume();
            second.resume();
        }
    }
}
