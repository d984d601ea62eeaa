package io.quorate.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.lease.GrantRule;
import io.quorate.lease.LockLease;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.ModelClients;
import io.quorate.recipe.RecipeRoots;
import io.quorate.recipe.Update;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The permits of a semaphore: their blocking calls, their range, and stored values that cannot be read. */
final class SemaphorePermitsTest extends ModelClients {

    private static final String NAME = "exports";

    @Test
    void blockingCallsReadAndChangeThePermits() throws InterruptedException {
        DistributedSemaphore semaphore = DistributedSemaphore.builder(NAME, 3).build(open("a"));
        semaphore.withPermits(1).acquire();
        assertThat(semaphore.permits()).isEqualTo(3);
        assertThat(semaphore.availablePermits()).isEqualTo(2);

        semaphore.setPermits(5);
        assertThat(semaphore.permitsOverride()).hasValue(5);
        assertThat(semaphore.availablePermits()).isEqualTo(4);
        assertThat(semaphore.clearOverride()).isTrue();
        assertThat(semaphore.permits()).isEqualTo(3);
    }

    @Test
    void permitsThatAWaiterLacksStillCountAsAvailable() throws InterruptedException {
        DistributedSemaphore semaphore = DistributedSemaphore.builder(NAME, 3).build(open("a"));
        semaphore.acquire();
        CompletableFuture<LockLease> all = semaphore.withPermits(3).acquireAsync();
        settle();

        assertThat(all).isNotDone();
        assertThat(semaphore.availablePermits()).isEqualTo(2);
    }

    @Test
    void permitsOutOfRangeAreRefusedInTheCall() {
        DistributedSemaphore semaphore = open("a").semaphore(NAME, 1);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> DistributedSemaphore.builder(NAME, 0))
                .withMessageContaining("setPermits(0)");
        assertThatIllegalArgumentException().isThrownBy(() -> semaphore.setPermits(-1));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> semaphore.setPermitsAsync(-1).join());
    }

    @Test
    void largestNumbersFitIntoATicket() throws InterruptedException {
        DistributedSemaphore semaphore = open("a").semaphore(NAME, Integer.MAX_VALUE);

        semaphore.withPermits(Integer.MAX_VALUE - 1).acquire();

        assertThat(semaphore.withPermits(2).tryAcquire()).isEmpty();
        assertThat(semaphore.tryAcquire()).isPresent();
        assertThat(semaphore.availablePermits()).isZero();
    }

    @Test
    void malformedPermitsBlockEveryClientUntilTheyAreSetAgain() throws InterruptedException {
        Quorate client = open("a");
        DistributedSemaphore semaphore = client.semaphore(NAME, 1);
        await(Update.run(
                client, RecipeRoots.SEMAPHORE_PERMITS.child(NAME), found -> Update.put(Bytes.utf8("many"), true)));

        assertThat(semaphore.permitsOverride()).hasValue(0);
        assertThat(semaphore.tryAcquire()).isEmpty();
        assertThatThrownBy(() -> semaphore.acquire(MINUTE))
                .isInstanceOf(TimeoutExceededException.class)
                .hasMessageContaining("semaphore 'exports'");

        semaphore.setPermits(1);
        assertThat(semaphore.acquire(MINUTE).isHeld()).isTrue();
    }

    @Test
    void ticketWithAnUnknownLabelTakesAllPermits() throws InterruptedException {
        Quorate client = open("a");
        DistributedSemaphore semaphore = DistributedSemaphore.builder(NAME, 9).build(client);
        WaitQueue newerRelease = WaitQueue.of(client, RecipeRoots.SEMAPHORES, NAME, GrantRule.FIRST_ONLY);

        for (String label : List.of("p1", "p0x9", "p01x9", "p1x", "px9", "p1x9z", "q1x9")) {
            LockLease unknown = newerRelease.withLabel(label).acquire();
            assertThat(semaphore.tryAcquire()).as(label).isEmpty();
            await(unknown.closeAsync());
        }
    }
}
