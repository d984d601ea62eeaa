package io.quorate.spi.testing;

import io.quorate.ForAuthors;
import io.quorate.spi.kit.Blocking;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A fixture for a backend that runs in real time. It waits for at most 30 seconds, and then fails the test. */
@ForAuthors
public abstract class RealTimeFixture implements BackendFixture {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** For subclasses. */
    protected RealTimeFixture() {}

    /** Returns the state of the service, for the message of a wait that timed out. */
    protected String describeService() {
        return "the fixture is " + getClass().getSimpleName();
    }

    @Override
    public <T extends @Nullable Object> T await(CompletableFuture<T> future) {
        try {
            return Blocking.get(future, LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : new CompletionException(e.getCause());
        } catch (TimeoutException e) {
            throw new AssertionError("the future did not complete within " + LIMIT + "; " + describeService(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("the test was interrupted", e);
        }
    }

    @Override
    public void eventually(BooleanSupplier condition, String what) {
        long beganNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            long waitedNanos = System.nanoTime() - beganNanos;
            if (waitedNanos > LIMIT.toNanos() || Thread.currentThread().isInterrupted()) {
                throw new AssertionError("waited in vain until " + what + "; " + describeService());
            }
            // A condition may ask the service, so a long wait asks less often.
            LockSupport.parkNanos(500_000 + waitedNanos / 20);
        }
    }
}
