package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.lock.DistributedLock;
import io.quorate.recipe.ModelClients;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How long a release waits for the backend, and how long a closing client waits for a task. */
final class ReleaseTest extends ModelClients {

    private static final String NAME = "orders";

    @Test
    void silentBackendDelaysTheResultOfCallByASecond() throws InterruptedException {
        Quorate client = open("a", MINUTE);
        Session session = session(client);

        long ended = client.lock(NAME).call(lease -> {
            fixture().hang(session);
            return time().ticker().nanos();
        });

        assertThat(time().ticker().nanos() - ended).isEqualTo(1_000_000_000);
        fixture().restore(session);
        assertThat(open("b").lock(NAME).tryAcquire(Duration.ofSeconds(10))).isPresent();
    }

    @Test
    void interruptedThreadLeavesTheReleaseToTheBackground() throws InterruptedException {
        LockLease lease = open("a").lock(NAME).acquire();

        Thread.currentThread().interrupt();
        lease.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(lease.closeAsync()).isNotDone();
        await(lease.closeAsync());
    }

    @Test
    void closeWithoutAConnectionDoesNotWait() throws InterruptedException {
        Quorate client = open("a", MINUTE);
        Session session = session(client);
        LockLease lease = client.lock(NAME).acquire();
        fixture().cut(session);
        eventually(() -> lease.state() == Lease.State.SUSPENDED, "the client notices");
        long begun = time().ticker().nanos();

        lease.close();

        assertThat(time().ticker().nanos()).isEqualTo(begun);
        fixture().restore(session);
    }

    @Test
    void closingClientInterruptsRunAndReleasesAfterIt() throws InterruptedException {
        Quorate client = open("a");
        DistributedLock lock = client.lock(NAME);

        lock.run(lease -> {
            client.closeAsync();
            assertThat(Thread.interrupted()).isTrue();
            time().advance(Duration.ofSeconds(9));
            assertThat(lease.isHeld()).isTrue();
            client.lock("clean-up").run(inner -> {});
        });

        settle();
        assertThat(client.closeAsync()).isDone();
    }

    @Test
    void closingClientWaitsForRunOnlyForTheOperationTimeout() {
        Quorate client = open("a");

        assertThatThrownBy(() -> client.lock(NAME).run(lease -> {
                    client.close();
                    time().advance(Duration.ofSeconds(11));
                }))
                .isInstanceOf(OwnershipLostException.class);

        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void closingClientLetsOtherRecipesUseLocksFirst() throws InterruptedException {
        Quorate client = open("a");
        CompletableFuture<Boolean> job = new CompletableFuture<>();
        client.context().onClose(() -> job);

        client.lock(NAME).run(lease -> {
            client.closeAsync();
            time().advance(MINUTE);
            assertThat(Thread.interrupted()).isFalse();
        });

        job.complete(true);
    }

    @Test
    void closingClientWaitsForAStageAndBeginsNoFurtherTask() {
        Quorate client = open("a");
        List<Lease> begun = new ArrayList<>();
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> run = client.lock(NAME).callAsync(lease -> {
            begun.add(lease);
            return work;
        });
        settle();

        CompletableFuture<Void> closed = client.closeAsync();
        time().advance(Duration.ofSeconds(5));
        assertThatThrownBy(() -> client.lock("other").run(begun::add)).isInstanceOf(SessionClosedException.class);

        assertThat(begun).singleElement().matches(Lease::isHeld);
        work.complete("done");
        assertThat(await(run)).isEqualTo("done");
        await(closed);
    }
}
