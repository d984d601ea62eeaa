package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.lease.Acquirable;
import io.quorate.lease.LockLease;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.support.Gate;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * ZooKeeper's leader sends a commit to its followers before it applies the commit itself. In between, it answers its
 * own clients from the older state, even after a {@code sync}.
 */
@Gate
final class LaggingLeaderTest {

    private static final List<Function<Quorate, Acquirable<?>>> LOCKS = List.of(
            client -> client.lock("stock"),
            client -> client.readWriteLock("stock").writeLock(),
            client -> client.multiLock(List.of("stock", "orders")),
            client -> client.semaphore("stock", 1));

    @AutoClose
    private final ZooKeeperServers servers = ZooKeeperServers.ensemble(3);

    LaggingLeaderTest() throws Exception {}

    @Test
    void tryAtTheLeaderSeesAReleaseAtAFollower() throws Exception {
        try (Quorate rival = openAt(servers.leader());
                Quorate holder = openAt((servers.leader() + 1) % servers.size())) {
            for (Function<Quorate, Acquirable<?>> lock : LOCKS) {
                LockLease lease = lock.apply(holder).acquire();
                assertThat(lock.apply(rival).tryAcquire()).isEmpty();
                servers.delayCommitsOfFollowersAtLeader();

                lease.closeAsync().join();

                assertThat(lock.apply(rival).tryAcquire()).as("%s", lease).hasValueSatisfying(LockLease::close);
            }
        }
    }

    private Quorate openAt(int server) throws InterruptedException {
        return Quorate.open("zookeeper://127.0.0.1:" + servers.address(server).getPort() + "/shop");
    }
}
