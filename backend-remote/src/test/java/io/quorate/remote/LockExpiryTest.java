package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Key;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.lease.FencingGate;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import io.quorate.remote.testing.ZooKeeperProxy;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryOneTime;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A holder that loses contact with the servers sees its lease end before they give the lock to another client. The test
 * waits until the session really expires.
 */
@Gate
final class LockExpiryTest {

    private static final Duration SESSION = Duration.ofSeconds(2);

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
        // The connection is not seen to break, so that the proven deadline alone decides.
        holderIsLostBeforeTheGrant(SuspensionPolicy.UNTIL_DEADLINE, proxy::hang);
    }

    @Test
    void disconnectedHolderIsLostBeforeTheNextOneIsGrantedTheLock() throws Exception {
        holderIsLostBeforeTheGrant(SuspensionPolicy.UNTIL_DEADLINE, proxy::cut);
    }

    @Test
    void holderThatFailsFastIsLostBeforeTheNextOneIsGrantedTheLock() throws Exception {
        holderIsLostBeforeTheGrant(SuspensionPolicy.FAIL_FAST, proxy::cut);
    }

    private void holderIsLostBeforeTheGrant(SuspensionPolicy policy, Runnable fault) throws Exception {
        try (Quorate a = client(proxy.connectString(), SESSION);
                Quorate b = client(servers.connectString(), Duration.ofSeconds(20))) {
            LockLease stale = DistributedLock.builder("ledger")
                    .suspensionPolicy(policy)
                    .build(a)
                    .acquire(LIMIT);
            CompletableFuture<Long> grantedAt = new CompletableFuture<>();
            CompletableFuture<LockLease> next = b.lock("ledger").acquireAsync();
            next.thenRun(() -> grantedAt.complete(System.nanoTime()));
            LockLease current;
            try (Sampler sampler = new Sampler(stale::isHeld)) {
                fault.run();
                long granted = grantedAt.get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
                current = next.get();
                Duration overlap = sampler.overlap(granted);
                System.out.printf(
                        "overlap of two holders, %s: %d ms (%d samples)%n",
                        policy, overlap.toMillis(), sampler.samples());
                assertThat(overlap).isNegative();
                assertThat(stale.isHeld()).isFalse();
            }
            expectRefused(stale, current);
            proxy.restore();
            proxy.resume();
        }
    }

    private void expectRefused(LockLease stale, LockLease current) throws Exception {
        assertThatThrownBy(stale::ensureHeld).isInstanceOf(OwnershipLostException.class);
        assertThat(stale.token()).isLessThan(current.token());
        FencingGate gate = FencingGate.create();
        gate.run(current.token(), () -> {});
        assertThatThrownBy(() -> gate.run(stale.token(), () -> {})).isInstanceOf(OwnershipLostException.class);
        try (Quorate fresh = client(servers.connectString(), Duration.ofSeconds(20))) {
            assertThatThrownBy(() -> fresh.commit(Commit.builder()
                            .guard(stale.guard())
                            .create(Key.of("/data"), Bytes.utf8("stale"))
                            .build()))
                    .matches(CommitFailedException.Reason.GUARD_FAILED::isReasonOf, "GUARD_FAILED");
            fresh.commit(Commit.builder()
                    .guard(current.guard())
                    .create(Key.of("/data"), Bytes.utf8("current"))
                    .build());
        }
    }

    private static Quorate client(String connectString, Duration sessionTimeout) throws InterruptedException {
        return Quorate.builder()
                .sessionTimeout(sessionTimeout)
                .open("zookeeper://" + connectString + "?minSessionTimeout=500ms&connectionTimeout=5s");
    }

    /**
     * The same, for comparison, with a mutex whose holder stops when Curator reports that the session is lost; see
     * {@link #SESSION}.
     */
    @Test
    void holderOfCuratorsMutexWhoWaitsForTheLossIsMeasured() throws Exception {
        try (CuratorFramework a = curator(proxy.connectString(), SESSION);
                CuratorFramework b = curator(servers.connectString(), Duration.ofSeconds(20))) {
            AtomicBoolean held = new AtomicBoolean(true);
            a.getConnectionStateListenable().addListener((client, state) -> {
                if (state == ConnectionState.LOST) {
                    held.set(false);
                }
            });
            new InterProcessMutex(a, "/mutex").acquire();
            try (Sampler sampler = new Sampler(held::get)) {
                proxy.hang();
                InterProcessMutex next = new InterProcessMutex(b, "/mutex");
                assertThat(next.acquire(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
                long granted = System.nanoTime();
                Awaitility.await().atMost(LIMIT).untilFalse(held);
                Duration overlap = sampler.overlap(granted);
                System.out.printf(
                        "overlap of two holders, Curator with LOST only: %d ms (%d samples)%n",
                        overlap.toMillis(), sampler.samples());
                assertThat(overlap).isPositive();
                next.release();
            }
            proxy.resume();
        }
    }

    private static CuratorFramework curator(String connectString, Duration sessionTimeout) throws InterruptedException {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(connectString)
                .sessionTimeoutMs(Math.toIntExact(sessionTimeout.toMillis()))
                .connectionTimeoutMs(2000)
                .retryPolicy(new RetryOneTime(100))
                .ensembleTracker(false)
                .build();
        client.start();
        client.blockUntilConnected();
        return client;
    }
}
