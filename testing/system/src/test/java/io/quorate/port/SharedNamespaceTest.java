package io.quorate.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.CommitFailedException.Reason;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.lease.LockLease;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.util.List;
import java.util.Locale;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client on {@code backend()} and a {@code zookeeper://} client on the port use one namespace. */
@Timeout(120)
final class SharedNamespaceTest {

    @Test
    void clientsOfBothKindsShareLocksInANamespace() throws InterruptedException {
        Quorate.Builder options = Quorate.builder().namespace(Key.of("/shop"));
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
                ZooKeeperPort port = ensemble.openZooKeeperPort();
                Quorate own = options.open(ensemble.backend());
                Quorate remote = Quorate.open("zookeeper://" + port.connectString() + "/shop")) {
            try (LockLease lease = remote.lock("report").acquire()) {
                assertThat(own.lock("report").tryAcquire()).isEmpty();
                assertThat(own.lock("report").view().holders())
                        .singleElement()
                        .satisfies(holder -> assertThat(holder.session())
                                .isEqualTo(remote.context().session().join().id()));
                assertThat(lease.isHeld()).isTrue();
            }
            assertThat(own.lock("report").acquire().isHeld()).isTrue();
            assertThat(remote.lock("report").tryAcquire()).isEmpty();

            for (Session session : List.of(
                    own.context().session().join(), remote.context().session().join())) {
                assertThat(session.enqueue(Key.of("/queue"), "w", null)
                                .join()
                                .key()
                                .name())
                        .startsWith(String.format(
                                Locale.ROOT, "w-%016x", session.id().value()));
            }

            // The nodes of the adapter are no entries.
            Session session = own.context().session().join();
            assertThat(session.list(Key.ROOT, Listing.Content.KEYS, Read.LATEST)
                            .join()
                            .keys())
                    .containsExactlyInAnyOrder(Key.of("/locks"), Key.of("/~used"), Key.of("/queue"));
            assertThat(session.snapshot(Key.ROOT).join().entries())
                    .extracting(entry -> entry.key().toString())
                    .allMatch(key -> key.startsWith("/locks") || key.startsWith("/queue") || key.equals("/~used"));
        }
    }

    @Test
    void lockNodeOfCuratorKeepsClientsOfBothKindsOut() throws Exception {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
                ZooKeeperPort port = ensemble.openZooKeeperPort();
                Quorate own = Quorate.open(ensemble.backend());
                Quorate remote = Quorate.open("zookeeper://" + port.connectString());
                CuratorFramework curator = curator(port)) {
            InterProcessMutex mutex = new InterProcessMutex(curator, "/locks/report");
            mutex.acquire();

            for (Quorate client : List.of(own, remote)) {
                assertThatThrownBy(() -> client.lock("report").tryAcquire())
                        .matches(Reason.FOREIGN_ENTRY::isReasonOf, "FOREIGN_ENTRY")
                        .hasMessageContaining("a namespace of its own")
                        .hasMessageContaining("-lock-0000000000");
                assertThatThrownBy(() -> client.lock("report").acquire())
                        .matches(Reason.FOREIGN_ENTRY::isReasonOf, "FOREIGN_ENTRY");
            }
            mutex.release();

            // The refused clients have left no ticket behind.
            own.lock("report").acquire().close();
            remote.lock("report").acquire().close();
        }
    }

    /** The URI's namespace does not count towards the depth of a key, but that of an in-process client does. */
    @Test
    void ticketWithoutAKeyKeepsAnInProcessClientOut() throws Exception {
        String namespace = ("/" + "n".repeat(200)).repeat(4);
        Key queue = Key.of("q".repeat(170));
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
                ZooKeeperPort port = ensemble.openZooKeeperPort();
                Quorate own = Quorate.open(ensemble.backend());
                Quorate remote = Quorate.open("zookeeper://" + port.connectString() + namespace)) {
            remote.context().session().join().enqueue(queue, "longlabel", null).join();

            assertThatThrownBy(() -> own.context()
                            .session()
                            .join()
                            .enqueue(Key.of(namespace + queue), "x", null)
                            .join())
                    .cause()
                    .matches(Reason.FOREIGN_ENTRY::isReasonOf, "FOREIGN_ENTRY");
        }
    }

    @Test
    void resetOfALatchEndsIfANodeBelowAPartRemains() throws Exception {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
                ZooKeeperPort port = ensemble.openZooKeeperPort();
                Quorate own = Quorate.open(ensemble.backend());
                CuratorFramework curator = curator(port)) {
            curator.create().creatingParentsIfNeeded().forPath("/latches/start/part/foreign");

            assertThatThrownBy(
                            () -> DistributedCountDownLatch.of(own, "start", 2).reset())
                    .matches(Reason.HAS_CHILDREN::isReasonOf, "HAS_CHILDREN");
        }
    }

    private static CuratorFramework curator(ZooKeeperPort port) {
        CuratorFramework client = CuratorFrameworkFactory.newClient(port.connectString(), new RetryNTimes(100, 20));
        client.start();
        return client;
    }
}
