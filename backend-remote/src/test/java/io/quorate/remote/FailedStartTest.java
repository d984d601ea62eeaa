package io.quorate.remote;

import static io.quorate.remote.ZooKeeperSessionTest.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.remote.testing.Counts;
import io.quorate.remote.testing.ZooKeeperProxy;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.support.Gate;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.curator.ensemble.fixed.FixedEnsembleProvider;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.utils.DefaultZookeeperFactory;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A start that fails names its cause, and the first start of a namespace is short. */
@Gate
@Timeout(60)
final class FailedStartTest {

    private static final SessionOptions SESSION = SessionOptions.builder("x").build();

    /** With this timeout, a test ends only if the backend gives up by itself. */
    private static final Duration NEVER = Duration.ofDays(1);

    private static final Duration SHORT = Duration.ofSeconds(2);

    private static AbstractThrowableAssert<?, ?> failureOf(ZooKeeperOptions.Builder options) {
        try (ZooKeeperBackend backend = ZooKeeperBackend.create(options.build())) {
            return assertThatThrownBy(() -> await(backend.open(SESSION)))
                    .isInstanceOf(BackendUnavailableException.class);
        }
    }

    @Test
    void closedPortOfTheBuilderIsNamed() {
        failureOf(ZooKeeperOptions.builder("unused.invalid")
                        .curator(() -> CuratorFrameworkFactory.builder().connectString("127.0.0.1:1"))
                        .connectionTimeout(SHORT))
                .hasMessageContaining("127.0.0.1:1 cannot be reached")
                .hasCauseInstanceOf(ConnectException.class);
    }

    @Test
    void missingChrootFailsAtOnce() throws Exception {
        try (ZooKeeperServers servers = ZooKeeperServers.standalone()) {
            failureOf(ZooKeeperOptions.builder("unused.invalid")
                            .curator(() ->
                                    CuratorFrameworkFactory.builder().connectString(servers.connectString() + "/gone"))
                            .connectionTimeout(NEVER))
                    .hasMessageContaining("the chroot /gone");
        }
    }

    @Test
    void missingTrustStoreFailsAtOnce() throws Exception {
        try (ZooKeeperServers servers = ZooKeeperServers.standalone()) {
            failureOf(ZooKeeperOptions.builder(servers.connectString())
                            .clientProperties(Map.of(
                                    "zookeeper.client.secure", "true",
                                    "zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty",
                                    "zookeeper.ssl.trustStore.location", "missing.pem"))
                            .connectionTimeout(NEVER))
                    .hasMessageContainingAll("TLS", "missing.pem");
        }
    }

    @ParameterizedTest
    @CsvSource({"zookeeper.clientCnxnSocket, no.Such", "zookeeper.request.timeout, abc"})
    void badClientPropertyFailsAtOnce(String key, String value) {
        failureOf(ZooKeeperOptions.builder("127.0.0.1:1")
                        .clientProperties(Map.of(key, value))
                        .connectionTimeout(NEVER))
                .hasMessageContaining("could not be started")
                .rootCause()
                .hasMessageContaining(value);
    }

    @Test
    void failureOfTheUsersCodeIsTheCause() {
        // The backend's own executors throw this type once it is closed.
        RuntimeException cause = new RejectedExecutionException("broken");
        List<UnaryOperator<CuratorFrameworkFactory.Builder>> settings = List.of(
                builder -> builder.zookeeperFactory(new DefaultZookeeperFactory() {
                    @Override
                    public ZooKeeper newZooKeeper(
                            String servers, int timeout, Watcher watcher, boolean readOnly, ZKClientConfig config) {
                        throw cause;
                    }
                }),
                builder -> builder.ensembleProvider(new FixedEnsembleProvider("127.0.0.1:1") {
                    @Override
                    public void start() {
                        throw cause;
                    }
                }),
                builder -> builder.threadFactory(task -> {
                    throw cause;
                }));

        for (UnaryOperator<CuratorFrameworkFactory.Builder> setting : settings) {
            failureOf(ZooKeeperOptions.builder("127.0.0.1:1")
                            .curator(() -> setting.apply(CuratorFrameworkFactory.builder()))
                            .connectionTimeout(NEVER))
                    .hasMessageContaining("broken")
                    .hasRootCause(cause);
        }
    }

    @Test
    void setupThatDoesNotEndIsNamed() throws Exception {
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                ZooKeeperProxy proxy = ZooKeeperProxy.start(servers.address(0))) {
            for (int i = 0; i < 100; i++) {
                proxy.cutBeforeRequest(frame -> frame.paths().contains("/quorate"));
            }
            failureOf(ZooKeeperOptions.builder("unused.invalid")
                            .curator(() -> CuratorFrameworkFactory.builder()
                                    .connectString(proxy.connectString())
                                    .sessionTimeoutMs(4_000))
                            .connectionTimeout(Duration.ofSeconds(4)))
                    .hasMessageContainingAll("accepted a session", "the connection broke");
        }
    }

    @Test
    void firstSessionCreatesAllNodesInOneRequest() throws Exception {
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                ZooKeeperProxy proxy = ZooKeeperProxy.start(servers.address(0));
                ZooKeeperBackend backend = ZooKeeperBackend.create(
                        ZooKeeperOptions.builder(proxy.connectString()).build())) {
            Counts counts = proxy.measure(() -> await(backend.open(SESSION)));

            // The read, the refused slot, one transaction with all nodes and the slot, and the first renewal.
            assertThat(counts.requests()).as(counts.toString()).isEqualTo(4);
        }
    }

    @Test
    void firstSessionsMayRace() throws Exception {
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                ZooKeeperBackend backend = ZooKeeperBackend.create(
                        ZooKeeperOptions.builder(servers.connectString()).build())) {
            List<CompletableFuture<Session>> opening =
                    IntStream.range(0, 12).mapToObj(i -> backend.open(SESSION)).toList();
            opening.forEach(ZooKeeperSessionTest::await);

            assertThat(servers.ephemeralsBelow("/quorate/sessions")).hasSize(12);
        }
    }
}
