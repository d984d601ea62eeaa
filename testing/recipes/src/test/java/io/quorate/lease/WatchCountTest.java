package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.recipe.ModelClients;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The number of a client's watches stays bounded, and they end with their purpose. */
final class WatchCountTest extends ModelClients {

    @Test
    void waiterBehindManyHoldersWatchesTheQueueOnlyWhileItWaits() throws InterruptedException {
        DistributedSemaphore held = DistributedSemaphore.builder("exports", 20).build(open("a"));
        for (int i = 0; i < 20; i++) {
            held.acquire();
        }
        settle();
        int before = watches();

        CompletableFuture<LockLease> waiter = open("b").semaphore("exports", 20).acquireAsync();
        time().advance(Duration.ofSeconds(1));
        assertThat(watches() - before)
                .as("the permits, its ticket and the queue")
                .isEqualTo(3);

        waiter.cancel(false);
        settle();
        assertThat(watches() - before).as("the permits").isOne();
    }

    @Test
    void idleQueuesAreBoundedAndEndAfterAWhile() throws InterruptedException {
        Quorate client = open("a");
        LockLease kept = client.semaphore("kept", 1).acquire();
        List<CompletableFuture<LockLease>> burst = IntStream.range(0, 100)
                .mapToObj(i -> client.semaphore("burst-" + i, 1).acquireAsync())
                .toList();
        burst.forEach(lease -> await(await(lease).closeAsync()));
        time().advance(MINUTE);
        assertThat(watches()).as("the ticket and the permits of the one in use").isEqualTo(2);

        for (int i = 0; i < 100; i++) {
            await(client.semaphore("once-" + i, 1).acquire().closeAsync());
        }

        assertThat(watches()).isBetween(64, 72);
        assertThat(kept.isHeld()).isTrue();
    }

    @Test
    void watchesForRevocationRequestsEndWithTheirLease() throws InterruptedException {
        LockLease lease = open("a").lock("orders").acquire();
        lease.onRevokeRequested(request -> {});
        lease.onRevokeRequested(request -> {});
        settle();

        lease.close();
        settle();

        assertThat(watches()).isZero();
    }

    private int watches() {
        return recipeWatches();
    }
}
