package io.quorate.recipes.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.leader.testing.Closings;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.recipe.RecipeState;
import io.quorate.spi.testing.FaultKind;
import io.quorate.testing.RecipeContract;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Contract of finished leases, latches and elections: they distinguish a release from a loss. */
public abstract class FinishedLeaseContract extends RecipeContract {

    private static final String NAME = "orders";

    private static final List<Function<Quorate, Acquirable<? extends LockLease>>> RECIPES = List.of(
            client -> client.lock(NAME),
            client -> client.semaphore(NAME, 1),
            client -> client.readWriteLock(NAME).readLock(),
            client -> client.readWriteLock(NAME).writeLock(),
            client -> client.multiLock(List.of("one", "two")));

    private static void assertReleased(Lease lease) {
        assertThat(lease.isHeld()).isFalse();
        assertThat(lease.state()).isEqualTo(Lease.State.RELEASED);
        assertThat(lease.toString()).contains("RELEASED").doesNotContainIgnoringCase("lost");
        assertThatThrownBy(lease::ensureHeld)
                .isInstanceOf(OwnershipLostException.class)
                .hasMessageContaining("it was released")
                .message()
                .doesNotContainIgnoringCase("lost");
    }

    private static void assertLost(Lease lease) {
        assertThat(lease.state()).isEqualTo(Lease.State.LOST);
        assertThat(lease.toString()).contains("LOST");
        assertThatThrownBy(lease::ensureHeld)
                .isInstanceOf(OwnershipLostException.class)
                .hasMessageContaining("deleted its entry");
    }

    @Test
    void leaseThatWasGivenBackIsReleased() {
        Quorate client = open("a");
        for (Function<Quorate, Acquirable<? extends LockLease>> recipe : RECIPES) {
            LockLease released = await(recipe.apply(client).acquireAsync());
            await(released.closeAsync());
            assertReleased(released);
            LockLease closed = await(recipe.apply(client).acquireAsync());
            closed.close();
            assertReleased(closed);
        }
    }

    @Test
    void leaseWhoseTicketWasDeletedIsLostEvenAfterItsRelease() {
        fixture().require(FaultKind.DELETE_RAW);
        Quorate client = open("a");
        for (Function<Quorate, Acquirable<? extends LockLease>> recipe : RECIPES) {
            LockLease lease = await(recipe.apply(client).acquireAsync());
            fixture().deleteRaw(lease.guard().key());
            eventually(() -> !lease.isHeld(), "the loss is noticed");
            assertLost(lease);
            await(lease.closeAsync());
            assertLost(lease);
        }
    }

    @Test
    void termOfALatchThatWasClosedIsReleased() {
        LeaderLatch latch = open("a").leaderLatch(NAME);
        latch.start();
        Leadership term = await(latch.awaitAsync());

        await(latch.closeAsync());

        assertReleased(term);
        assertThat(latch.state()).isEqualTo(RecipeState.CLOSED);
    }

    @Test
    void termOfABodyThatHasEndedIsReleased() {
        List<Leadership> terms = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> end = new CompletableFuture<>();
        LeaderElection election = LeaderElection.builder(NAME)
                .asyncTask(leadership -> {
                    terms.add(leadership);
                    return end;
                })
                .build(open("a"));
        election.start();
        eventually(() -> !terms.isEmpty(), "the body runs");
        end.complete(null);
        eventually(() -> !terms.get(0).isHeld(), "the term has ended");
        assertReleased(terms.get(0));

        await(election.closeAsync());

        assertThat(election).matches(Closings::isClosedCleanly);
    }

    @Test
    void termWhoseTicketWasDeletedIsLost() {
        fixture().require(FaultKind.DELETE_RAW);
        LeaderLatch latch = open("a").leaderLatch(NAME);
        latch.start();
        Leadership term = await(latch.awaitAsync());

        fixture().deleteRaw(term.guard().key());

        eventually(() -> !term.isHeld(), "the loss is noticed");
        assertLost(term);
    }
}
