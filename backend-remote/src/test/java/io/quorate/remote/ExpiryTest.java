package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.lease.LockLease;
import io.quorate.remote.testing.ZooKeeperProxy;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A holder that loses contact with the servers sees its lease end before they give the lock to another client. The test
 * waits until the session really expires.
 */
@Gate
final class ExpiryTest {

    private static final Duration SESSION = Duration.ofSeconds(3);

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private ZooKeeperServers servers;
    private ZooKeeperProxy proxy;

    @BeforeEach
    void open() throws Exception {
        servers = ZooKeeperServers.standalone(Duration.ofMillis(100));
        proxy = ZooKeeperProxy.start(servers.leaderAddress());
    }

    @AfterEach
    void close() throws Exception {
        proxy.close();
        servers.close();
    }

    @Test
    void silentHolderIsLostBeforeTheNextOneIsGrantedTheLock() throws Exception {
        try (Quorate a = client(proxy.connectString(), SESSION);
                Quorate b = client(servers.connectString(), Duration.ofSeconds(20))) {
            LockLease stale = a.lock("ledger").acquire(LIMIT);
            CompletableFuture<LockLease> next = b.lock("ledger").acquireAsync();

            assertEndsBefore(stale::isHeld, next);

            assertThatThrownBy(stale::ensureHeld).isInstanceOf(OwnershipLostException.class);
            assertThat(stale.token()).isLessThan(next.get().token());
        }
    }

    @Test
    void silentLeaderIsLostBeforeTheNextOneLeads() throws Exception {
        try (Quorate a = client(proxy.connectString(), SESSION);
                Quorate b = client(servers.connectString(), Duration.ofSeconds(20));
                LeaderLatch latchOfA = a.leaderLatch("ledger");
                LeaderLatch latchOfB = b.leaderLatch("ledger")) {
            latchOfA.start();
            Leadership stale = latchOfA.await(LIMIT);
            latchOfB.start();

            assertEndsBefore(latchOfA::hasLeadership, latchOfB.awaitAsync());

            assertThat(stale.isHeld()).isFalse();
            assertThat(latchOfB.await(LIMIT).term()).isGreaterThan(stale.term());
            Awaitility.await().atMost(LIMIT).until(() -> latchOfB.view().all().size() == 2);
            assertThat(latchOfB.hasLeadership()).isTrue();
            assertThat(latchOfA.hasLeadership()).isFalse();
        }
    }

    /** The connection is not seen to break, so that the proven deadline alone decides. */
    private void assertEndsBefore(BooleanSupplier isHeld, CompletableFuture<?> grant) throws Exception {
        CompletableFuture<Long> grantedAt = grant.thenApply(lease -> System.nanoTime());
        try (Sampler sampler = new Sampler(isHeld)) {
            proxy.hang();
            assertThat(sampler.overlap(grantedAt.get(LIMIT.toMillis(), TimeUnit.MILLISECONDS)))
                    .isNegative();
        }
        proxy.resume();
    }

    private static Quorate client(String connectString, Duration sessionTimeout) throws InterruptedException {
        return Quorate.builder()
                .sessionTimeout(sessionTimeout)
                .open("zookeeper://" + connectString + "?minSessionTimeout=500ms&connectionTimeout=5s");
    }
}
