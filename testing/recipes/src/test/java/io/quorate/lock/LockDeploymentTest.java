package io.quorate.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.spi.Session;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Locks and semaphores in virtual time: restarts, releases side by side, outages, and user code that fails or hangs.
 */
@ParameterizedClass
@MethodSource("io.quorate.support.Seeds#ofContracts")
final class LockDeploymentTest extends RecipeContract {

    private static final String NAME = "orders";

    private final ModelFixture model;

    LockDeploymentTest(long seed) {
        this.model = new ModelFixture(seed, Duration.ofMillis(seed % 4 * 3));
    }

    @Override
    public BackendFixture newFixture() {
        return model;
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "write lock", "semaphore", "multi-lock"})
    void restartedHolderAcquiresWhenItsOldSessionEnds(String kind) {
        Quorate killed = open("a");
        LockLease dead = await(acquire(killed, kind));
        Session old = session(killed);
        model.hang(old);

        CompletableFuture<? extends LockLease> next = acquire(open("a"), kind);

        assertThat(model.time().runUntil(next::isDone, model.sessionTimeout().multipliedBy(2)))
                .isTrue();
        assertThat(dead.isHeld()).isFalse();
        assertThat(await(next).token()).isGreaterThan(dead.token());
        model.restore(old);
    }

    @Test
    void waiterThatMissesANumberOfPermitsUsesTheLastOne() {
        DistributedSemaphore operator = semaphore(open("operator"), 1);
        await(operator.acquireAsync());
        Quorate client = open("a");
        CompletableFuture<LockLease> waiter = semaphore(client, 1).acquireAsync();
        eventually(() -> await(operator.viewAsync()).waiters().size() == 1, "it waits");
        Session session = session(client);
        model.cut(session);

        await(operator.setPermitsAsync(2));
        await(operator.setPermitsAsync(1));
        model.restore(session);
        model.time().advance(Duration.ofSeconds(10));
        assertThat(waiter).isNotDone();

        await(operator.setPermitsAsync(2));
        assertThat(await(waiter).isHeld()).isTrue();
    }

    private static CompletableFuture<? extends LockLease> acquire(Quorate client, String kind) {
        return switch (kind) {
            case "lock" -> client.lock(NAME).acquireAsync();
            case "write lock" -> client.readWriteLock(NAME).writeLock().acquireAsync();
            case "semaphore" -> semaphore(client, 1).acquireAsync();
            default -> client.multiLock(List.of(NAME, "stock")).acquireAsync();
        };
    }

    private static DistributedSemaphore semaphore(Quorate client, int permits) {
        return client.semaphore(NAME, permits);
    }
}
