package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.AuditRecord;
import io.quorate.CommitFailedException;
import io.quorate.Guard;
import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.lease.Contender;
import io.quorate.lease.LockLease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests an operator's actions on clients of the ZooKeeper port, which {@code quorate serve} opens. */
final class PortClientsTest {

    private final EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
    private final String uri = "zookeeper://" + ensemble.openZooKeeperPort().connectString();

    @AfterEach
    void close() {
        ensemble.close();
    }

    @Test
    void recordOfAnEndedSessionNamesTheClient() throws Exception {
        try (Quorate shop = Quorate.builder().ownerName("shop-bob").open(uri);
                Quorate server = Quorate.open(ensemble.backend())) {
            shop.lock("orders").acquire();

            server.admin()
                    .endSession(
                            shop.lock("orders").view().holder().orElseThrow().session());

            assertThat(server.admin().auditLog())
                    .extracting(AuditRecord::replaced)
                    .containsExactly("shop-bob");
        }
    }

    @Test
    void evictionIsGuardedByAnotherClientsTicket() throws Exception {
        try (Quorate first = Quorate.open(uri);
                Quorate second = Quorate.open(uri);
                Quorate tool = Quorate.open(uri)) {
            LockLease lease = first.lock("orders").acquire();
            CompletableFuture<LockLease> next = second.lock("orders").acquireAsync();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> tool.lock("orders").view().all().size() == 2);
            List<Contender> queue = tool.lock("orders").view().all();
            lease.close();
            next.join();

            assertThatThrownBy(() -> tool.admin()
                            .evict(queue.get(1), Guard.exists(queue.get(0).ticket())))
                    .isInstanceOfSatisfying(
                            CommitFailedException.class,
                            e -> assertThat(e.reason()).isEqualTo(CommitFailedException.Reason.GUARD_FAILED));

            Contender other = holderOf(first, "payments");
            assertThat(tool.admin().evict(queue.get(1), Guard.exists(other.ticket())))
                    .isTrue();
        }
    }

    private static Contender holderOf(Quorate client, String name) throws InterruptedException {
        client.lock(name).acquire();
        return client.lock(name).view().holder().orElseThrow();
    }
}
