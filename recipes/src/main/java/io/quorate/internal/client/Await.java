package io.quorate.internal.client;

import static io.quorate.internal.Printable.printable;

import io.quorate.recipe.RecipeContext;
import io.quorate.spi.kit.Blocking;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Blocks the calling thread until an asynchronous operation ends; the client's blocking methods are built on it. An
 * operation is cancelled when its caller stops waiting.
 */
final class Await {

    /** The longest wait that can be counted in nanoseconds, about 292 years. */
    static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    private Await() {}

    /**
     * Waits for a result without a limit.
     *
     * @throws InterruptedException if the thread is interrupted; the operation is cancelled
     */
    static <T> T forever(CompletableFuture<T> future) throws InterruptedException {
        return within(FOREVER, future, () -> new IllegalStateException("waited for 292 years"));
    }

    /**
     * Begins an operation and waits for it, for {@link RecipeContext#await(Duration, Supplier, Supplier)}. This thread
     * first runs the event loop, if that permits it, and then blocks for the rest of the limit.
     */
    static <T> T within(
            Duration limit,
            SessionSource sessions,
            Supplier<CompletableFuture<T>> operation,
            Supplier<? extends RuntimeException> onTimeout)
            throws InterruptedException {
        refuseIfInterrupted();
        long begun = sessions.ticker().nanos();
        CompletableFuture<T> future = sessions.runUntil(operation, countable(limit));
        Duration left = future.isDone() ? limit : left(limit, sessions, begun);
        return within(left, future, onTimeout);
    }

    /** Implements {@link RecipeContext#awaitRelease}. */
    static void release(SessionSource sessions, Supplier<CompletableFuture<Void>> release) {
        if (Thread.currentThread().isInterrupted() || !sessions.mayWaitForBackend()) {
            var unused = release.get();
            return;
        }
        long begun = sessions.ticker().nanos();
        CompletableFuture<Void> released = sessions.runUntil(release, RecipeContext.RELEASE_TIMEOUT);
        if (released.isDone() || sessions.hasVirtualTime()) {
            return;
        }
        try {
            Blocking.get(
                    released,
                    left(RecipeContext.RELEASE_TIMEOUT, sessions, begun).toNanos(),
                    TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The client repeats the release until it succeeds or the session ends.
        }
    }

    /**
     * Throws if the thread is already interrupted. Otherwise a backend that answers at once would ignore the interrupt.
     */
    private static void refuseIfInterrupted() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    private static Duration left(Duration limit, SessionSource sessions, long begun) {
        return countable(limit).minusNanos(sessions.ticker().nanos() - begun);
    }

    /** Returns the time as far as a wait can count it: neither negative nor longer than {@link #FOREVER}. */
    static Duration countable(Duration limit) {
        if (limit.isNegative()) {
            return Duration.ZERO;
        }
        return limit.compareTo(FOREVER) >= 0 ? FOREVER : limit;
    }

    static <T> T within(Duration limit, CompletableFuture<T> future, Supplier<? extends RuntimeException> onTimeout)
            throws InterruptedException {
        try {
            return Blocking.get(future, countable(limit).toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            if (future.cancel(false)) {
                throw onTimeout.get();
            }
            // The result came at the last moment. A value that is dropped could leave something behind, and a failure
            // says more than the timeout.
            return result(future);
        } catch (InterruptedException e) {
            if (future.cancel(false) || future.isCompletedExceptionally()) {
                throw e;
            }
            // The result came first. Return it, and leave the interrupt for the caller.
            Thread.currentThread().interrupt();
            return Blocking.join(future);
        } catch (ExecutionException e) {
            throw unwrapped(e.getCause());
        } catch (Error e) {
            // For example, the caller's pool could not start a spare thread.
            if (future.cancel(false)) {
                throw e;
            }
            return result(future);
        }
    }

    private static <T> T result(CompletableFuture<T> done) {
        try {
            return Blocking.join(done);
        } catch (CompletionException e) {
            throw unwrapped(e.getCause());
        }
    }

    /**
     * Returns the failure of an operation in the form that its caller expects. The stack trace that led to the caller
     * is added, since that of the failure belongs to a thread of the library.
     */
    private static RuntimeException unwrapped(@Nullable Throwable cause) {
        if (cause instanceof RuntimeException failure) {
            failure.addSuppressed(new CallerStack());
            return failure;
        }
        if (cause instanceof Error error) {
            throw error;
        }
        return new IllegalStateException(printable("an operation failed in an unexpected way: " + cause), cause);
    }

    /** Carries the stack trace of the thread that waited. */
    private static final class CallerStack extends Exception {
        private static final long serialVersionUID = 1L;

        CallerStack() {
            super("the operation was waited for here");
        }
    }
}
