package io.quorate.remote;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.LockLease;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.TcpProxy;
import io.quorate.support.Full;
import io.quorate.support.RealTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.curator.ensemble.fixed.FixedEnsembleProvider;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks outages in which ZooKeeper's client would abandon its session, after four thirds of the timeout. */
@Full
@Timeout(180)
final class LongOutageTest {

    private static final Duration SESSION = Duration.ofSeconds(9);
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @AutoClose
    private final ZooKeeperServers servers = ZooKeeperServers.standalone();

    /** No proxy is in between, because ZooKeeper's client counts each accepted TCP connection as contact. */
    private final String address = servers.connectString();

    LongOutageTest() throws Exception {}

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sessionSurvivesEachOutageOfAllServers(boolean ownFactory) throws Exception {
        try (ZooKeeperBackend backend =
                        backend(() -> (ownFactory ? PromptServerList.curator() : CuratorFrameworkFactory.builder())
                                .connectString(address));
                Quorate client = open(backend)) {
            Session session = client.context().session().get();
            for (int round = 1; round <= 2; round++) {
                LockLease lost = client.lock("orders").acquire(LIMIT);
                CompletableFuture<LockLease> next = client.lock("orders").acquireAsync();

                servers.stop();
                outlastTheClientsLimit();
                assertThat(session.state()).isEqualTo(SessionState.SUSPENDED);
                servers.start();

                await().atMost(LIMIT).until(() -> session.state() == SessionState.CONNECTED);
                assertThat(lost.isHeld()).isFalse();
                assertThat(next).isNotDone();
                lost.close();
                next.get().close();
            }
        }
    }

    @Test
    void isolatedClientLosesItsLeaseAndKeepsTimeLimits() throws Exception {
        try (ZooKeeperServers ensemble = ZooKeeperServers.ensemble(3);
                ZooKeeperBackend backend = backend(() -> CuratorFrameworkFactory.builder()
                        .connectString("127.0.0.1:" + ensemble.address(0).getPort()));
                Quorate client = open(backend);
                Quorate other = Quorate.builder().open("zookeeper://" + ensemble.connectString())) {
            Session session = client.context().session().get();
            CompletableFuture<LossCause> loss = new CompletableFuture<>();
            client.lock("orders").acquire(LIMIT).onLost(loss::complete);

            ensemble.stop(0);
            other.lock("orders").acquire(LIMIT).close();
            assertThat(loss).isCompletedWithValue(LossCause.DEADLINE_PASSED);
            assertThatThrownBy(() -> client.lock("others").acquire(Duration.ofSeconds(1)))
                    .isInstanceOf(TimeoutExceededException.class);
            assertThat(session.state()).isEqualTo(SessionState.SUSPENDED);

            ensemble.start(0);
            client.lock("others").acquire(LIMIT).close();
            assertThat(session.state()).isEqualTo(SessionState.EXPIRED);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sessionIsAbandonedIfAllAddressesAreReplaced(boolean byProvider) throws Exception {
        AtomicReference<String> current = new AtomicReference<>(address);
        FixedEnsembleProvider provider = new FixedEnsembleProvider(address) {
            @Override
            public String getConnectionString() {
                return requireNonNull(current.get());
            }
        };
        try (TcpProxy moved = new TcpProxy(servers.address(0).getPort());
                ZooKeeperBackend backend = backend(() -> byProvider
                        ? CuratorFrameworkFactory.builder().ensembleProvider(provider)
                        : CuratorFrameworkFactory.builder().connectString(current.get()));
                Quorate client = open(backend)) {
            Session session = client.context().session().get();
            // No server reports a leader, which would end the session too.
            servers.stop();
            outlastTheClientsLimit();

            current.set("127.0.0.1:" + moved.port());

            await().atMost(LIMIT).until(() -> session.state() == SessionState.EXPIRED);
            servers.start();
            client.lock("orders").acquire(LIMIT).close();
        }
    }

    private ZooKeeperBackend backend(Supplier<CuratorFrameworkFactory.Builder> curator) {
        return ZooKeeperBackend.create(
                ZooKeeperOptions.builder(address).curator(curator).build());
    }

    private static Quorate open(ZooKeeperBackend backend) throws InterruptedException {
        return Quorate.builder().sessionTimeout(SESSION).open(backend);
    }

    private static void outlastTheClientsLimit() {
        RealTime.sleep(SESSION.multipliedBy(5).dividedBy(3), "ZooKeeper's client reads the real clock");
    }
}
