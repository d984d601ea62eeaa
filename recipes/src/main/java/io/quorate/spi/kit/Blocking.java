package io.quorate.spi.kit;

import io.quorate.ForAuthors;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a future on any thread, and runs no other task on that thread meanwhile.
 *
 * <p>On a thread of a {@link ForkJoinPool}, the methods of {@link CompletableFuture} run the pool's queued tasks while
 * they wait. Such a task may wait behind the caller's own ticket, or re-enter the caller's lock. They also throw if the
 * pool has no spare thread left. This class asks the pool for a spare thread, and waits without one if there is none.
 *
 * <p>Timeouts are in real time. A recipe uses {@code RecipeContext.await} instead, which also knows virtual time.
 */
@ForAuthors
public final class Blocking {

    private static final long NO_TIMEOUT = Long.MAX_VALUE;

    private Blocking() {}

    /** Returns or throws as {@link CompletableFuture#get()} does. */
    public static <T extends @Nullable Object> T get(CompletableFuture<T> future)
            throws InterruptedException, ExecutionException {
        await(future, NO_TIMEOUT, true);
        return future.get();
    }

    /** Returns or throws as {@link CompletableFuture#get(long, TimeUnit)} does. */
    public static <T extends @Nullable Object> T get(CompletableFuture<T> future, long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        await(future, unit.toNanos(timeout), true);
        if (!future.isDone()) {
            throw new TimeoutException();
        }
        return future.get();
    }

    /** Returns or throws as {@link CompletableFuture#join()} does. An interrupt stays set. */
    public static <T extends @Nullable Object> T join(CompletableFuture<T> future) {
        boolean isInterrupted = false;
        while (!future.isDone()) {
            try {
                // A pool that is shutting down answers each request for a spare thread with an interrupt.
                await(future, NO_TIMEOUT, !isInterrupted);
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        return future.join();
    }

    private static void await(CompletableFuture<?> future, long nanos, boolean asksPool) throws InterruptedException {
        if (future.isDone()) {
            return;
        }
        Blocker blocker = new Blocker(new CountDownLatch(1), nanos);
        // Completing the second future removes the callback from the first, so repeated timeouts leak no memory.
        CompletableFuture<Void> waited = new CompletableFuture<>();
        CompletableFuture.anyOf(future, waited)
                .whenComplete((value, failure) -> blocker.done().countDown());
        try {
            if (asksPool) {
                ForkJoinPool.managedBlock(blocker);
            } else {
                blocker.block();
            }
        } catch (RejectedExecutionException noSpareThread) {
            blocker.block();
        } finally {
            waited.complete(null);
        }
    }

    private record Blocker(CountDownLatch done, long nanos) implements ForkJoinPool.ManagedBlocker {

        @Override
        public boolean block() throws InterruptedException {
            if (nanos == NO_TIMEOUT) {
                done.await();
            } else {
                var unused = done.await(nanos, TimeUnit.NANOSECONDS);
            }
            return true;
        }

        @Override
        public boolean isReleasable() {
            return done.getCount() == 0;
        }
    }
}
