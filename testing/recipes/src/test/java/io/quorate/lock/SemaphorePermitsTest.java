package io.quorate.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.lease.GrantRule;
import io.quorate.lease.LockLease;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.ModelClients;
import io.quorate.recipe.Update;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The permits of a semaphore: their blocking calls, their range, and stored values that cannot be read. */
final class SemaphorePermitsTest extends ModelClients {

    private static final String NAME = "exports";

    @Test
    void blockingCallsReadAndChangeThePermits() throws InterruptedException {
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(NAME).initialPermits(3).build(open("a"));
        semaphore.withPermits(1).acquire();
        assertThat(semaphore.permits()).isEqualTo(3);
        assertThat(semaphore.availablePermits()).isEqualTo(2);

        semaphore.setPermits(5);
        assertThat(semaphore.compareAndSetPermits(3, 7)).isFalse();
        assertThat(semaphore.availablePermits()).isEqualTo(4);
        assertThat(semaphore.compareAndSetPermits(5, 0)).isTrue();
        assertThat(semaphore.permits()).isZero();
    }

    @Test
    void permitsThatAWaiterLacksStillCountAsAvailable() throws InterruptedException {
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(NAME).initialPermits(3).build(open("a"));
        semaphore.acquire();
        CompletableFuture<LockLease> all = semaphore.withPermits(3).acquireAsync();
        settle();

        assertThat(all).isNotDone();
        assertThat(semaphore.availablePermits()).isEqualTo(2);
    }

    @Test
    void negativePermitsAreRefusedInTheCall() {
        DistributedSemaphore semaphore = open("a").semaphore(NAME);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> DistributedSemaphore.builder(NAME).initialPermits(-1));
        assertThatIllegalArgumentException().isThrownBy(() -> semaphore.setPermits(-1));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> semaphore.setPermitsAsync(-1).join());
        assertThatIllegalArgumentException().isThrownBy(() -> semaphore.compareAndSetPermits(1, -1));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> semaphore.compareAndSetPermitsAsync(1, -1).join());
    }

    @Test
    void malformedPermitsBlockEveryClientUntilTheyAreSetAgain() throws InterruptedException {
        Quorate client = open("a");
        DistributedSemaphore semaphore = client.semaphore(NAME);
        await(Update.run(
                client, DistributedSemaphore.PERMITS_ROOT.child(NAME), found -> Update.put(Bytes.utf8("many"), true)));

        assertThatIllegalStateException().isThrownBy(semaphore::permits).withMessageContaining("set them again");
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
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(NAME).initialPermits(9).build(client);
        WaitQueue newerRelease = WaitQueue.of(client, DistributedSemaphore.ROOT, NAME, GrantRule.FIRST_ONLY);

        for (String label : List.of("p0", "p01", "p1x", "q1")) {
            LockLease unknown = newerRelease.withLabel(label).acquire();
            assertThat(semaphore.tryAcquire()).as(label).isEmpty();
            await(unknown.closeAsync());
        }
    }
}
