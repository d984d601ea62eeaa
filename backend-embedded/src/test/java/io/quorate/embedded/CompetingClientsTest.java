package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Clients of one process get a lock in the order in which they asked for it, although each of them could also take it
 * again at once.
 */
@Timeout(60)
final class CompetingClientsTest {

    private static final int CLIENTS = 4;
    private static final int GRANTS = 500;

    @Test
    void clientThatReleasesALockGetsInLineBehindTheOthers() {
        List<Integer> holders = Collections.synchronizedList(new ArrayList<>());
        CyclicBarrier begin = new CyclicBarrier(CLIENTS);
        AtomicBoolean over = new AtomicBoolean();
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start()) {
            List<CompletableFuture<Void>> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                int client = i;
                clients.add(CompletableFuture.runAsync(() -> compete(ensemble, client, holders, begin, over), threads));
            }
            clients.forEach(CompletableFuture::join);
        } finally {
            threads.shutdown();
        }
        // A thread may be delayed before it asks again.
        assertThat(changes(holders)).isGreaterThan(holders.size() * 3 / 4);
    }

    /** Acquires the lock again and again until one of the clients has had it often enough. */
    private static void compete(
            EmbeddedEnsemble ensemble, int client, List<Integer> holders, CyclicBarrier begin, AtomicBoolean over) {
        try (Quorate quorate = Quorate.open(ensemble.backend())) {
            DistributedLock lock = quorate.lock("one");
            begin.await();
            for (int i = 0; i < GRANTS && !over.get(); i++) {
                LockLease lease = lock.acquire();
                holders.add(client);
                lease.close();
            }
            over.set(true);
        } catch (InterruptedException | BrokenBarrierException e) {
            throw new IllegalStateException(e);
        }
    }

    private static int changes(List<Integer> holders) {
        int changes = 0;
        for (int i = 1; i < holders.size(); i++) {
            changes += holders.get(i).equals(holders.get(i - 1)) ? 0 : 1;
        }
        return changes;
    }
}
