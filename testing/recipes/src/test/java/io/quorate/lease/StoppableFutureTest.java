package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.lock.DistributedLock;
import io.quorate.recipe.ModelClients;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The stop action and the release. {@code HoldEndContract} has the elections, jobs and shards. */
final class StoppableFutureTest extends ModelClients {

    private final AtomicInteger stops = new AtomicInteger();
    private final CompletableFuture<String> work = new CompletableFuture<>();
    private final StoppableFuture<String> stoppable = StoppableFuture.of(work, stops::incrementAndGet);

    @Test
    void actionRunsOnceAndTheLockWaitsForTheWork() throws InterruptedException {
        Quorate client = open("a");
        DistributedLock rival = open("rival").lock("orders");
        CompletableFuture<String> result = client.lock("orders").callAsync(lease -> stoppable);
        settle();

        result.cancel(true);
        assertThat(stops).hasValue(1);
        client.closeAsync();
        settle();

        assertThat(rival.tryAcquire()).isEmpty();
        work.complete("done");
        settle();
        assertThat(rival.tryAcquire()).isPresent();
        assertThat(stops).hasValue(1);
    }

    @Test
    void actionDoesNotRunAfterTheWorkHasCompleted() {
        CompletableFuture<String> result = open("a").lock("orders").callAsync(lease -> stoppable);
        settle();

        work.complete("done");

        assertThat(await(result)).isEqualTo("done");
        assertThat(stops).hasValue(0);
    }

    @Test
    void actionRunsIfABreakerCancelsTheFuture() {
        open("a").circuitBreaker("bank").callAsync(() -> stoppable).cancel(true);

        assertThat(stops).hasValue(1);
    }

    @Test
    void closingClientReportsItselfInsteadOfACancellation() {
        Quorate client = open("a");
        CompletableFuture<String> result = client.lock("orders").callAsync(lease -> StoppableFuture.of(work));
        settle();

        client.closeAsync();

        assertThatThrownBy(() -> await(result)).hasMessageContaining("its client is closing");
    }

    @Test
    void taskDoesNotBeginAfterTheRequestToStop() {
        Quorate client = open("a");
        LockLease lease = await(client.lock("orders").acquireAsync());
        CompletableFuture<String> result = new CompletableFuture<>();
        AsyncRun<String> run = new AsyncRun<>(client.context(), lease, lease::closeAsync, result);
        run.start(() -> CompletableFuture.completedFuture("begun"));

        run.stop(new OwnershipLostException("a term", lease.token(), "it has to end"));

        assertThatThrownBy(() -> await(result)).hasMessageContaining("it has to end");
    }

    /** A leader latch of the application releases its term without waiting for the annotated methods. */
    @Test
    void taskThatOutlastsItsReleasedTermIsNoSuccess() {
        Quorate client = open("a");
        LockLease lease = await(client.lock("orders").acquireAsync());
        CompletableFuture<String> result = new CompletableFuture<>();
        AsyncRun<String> run = new AsyncRun<>(client.context(), lease, lease::closeAsync, result);
        run.start(() -> work);
        settle();

        run.stop(new OwnershipLostException("a term", lease.token(), "it has to end"));
        lease.close();

        assertThatThrownBy(() -> await(result)).hasMessageContaining("it has to end");
    }
}
