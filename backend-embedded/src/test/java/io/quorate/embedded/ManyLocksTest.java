package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.support.Full;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** One session holds as many locks as it may have other watches, with the limits that members really have. */
@Full
final class ManyLocksTest extends RecipeContract implements OnOneMember {

    private static final int LOCKS = 10_000;

    @Test
    void sessionWithTenThousandLocksHoldsAndWaitsForMore() {
        Quorate client = open("client", Duration.ofSeconds(30));
        Quorate other = open("other", Duration.ofSeconds(30));
        List<LockLease> held =
                IntStream.range(0, LOCKS)
                        .mapToObj(i -> client.lock("order-" + i).acquireAsync())
                        .toList()
                        .stream()
                        .map(this::await)
                        .toList();
        eventually(() -> recipeWatches() == LOCKS, "each lock is watched");

        LockLease evicted = await(client.lock("one-more").acquireAsync());
        await(other.admin()
                .evictAsync(await(other.lock("one-more").viewAsync()).holders().get(0)));
        LockLease successor = await(other.lock("one-more").acquireAsync());
        eventually(() -> !evicted.isHeld(), "the holder notices its eviction");

        CompletableFuture<LockLease> waiter = client.lock("one-more").acquireAsync();
        eventually(() -> await(other.lock("one-more").viewAsync()).all().size() == 2, "the client waits");
        successor.close();
        assertThat(await(waiter).isHeld()).isTrue();
        assertThat(held).allMatch(LockLease::isHeld);
    }
}
