package io.quorate.internal;

import io.quorate.BackendUnavailableException;
import io.quorate.Subscription;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats requests that the backend refused although the session lives, for example because too many are in flight. Without a repetition, the waiters
 * would never learn the outcome.
 */
public final class Retry {

    /** How long to pause: long enough not to add to what has overloaded the backend. */
    private static final Duration PAUSE = Duration.ofMillis(500);

    private Retry() {}

    /** Runs a task on the lane after a pause, unless the session ends before. */
    public static void later(Session session, Runnable task) {
        if (session.state().isTerminal()) {
            return;
        }
        try {
            session.scheduler().schedule(task, PAUSE);
        } catch (RejectedExecutionException e) {
            // The session has ended in this very moment.
        }
    }

    /**
     * Repeats a request for as long as it fails with {@link BackendUnavailableException}. Use it for a request whose failure no caller would see,
     * such as a clean-up. The result is that of the last attempt, at the latest when the session ends.
     */
    public static <T extends @Nullable Object> CompletableFuture<T> untilServed(
            Session session, Supplier<CompletableFuture<T>> request) {
        return request.get().exceptionallyCompose(failure -> {
            if (!(Failures.of(failure) instanceof BackendUnavailableException)) {
                return CompletableFuture.failedFuture(failure);
            }
            CompletableFuture<T> result = new CompletableFuture<>();
            Subscription ending = session.onState(state -> failIfEnded(session, result, failure));
            result.whenComplete((value, cause) -> ending.close());
            failIfEnded(session, result, failure);
            repeat(session, request, result);
            return result;
        });
    }

    private static void failIfEnded(Session session, CompletableFuture<?> result, Throwable refusal) {
        if (session.state().isTerminal()) {
            result.completeExceptionally(refusal);
        }
    }

    private static <T extends @Nullable Object> void repeat(
            Session session, Supplier<CompletableFuture<T>> request, CompletableFuture<T> result) {
        later(
                session,
                () -> request.get().whenComplete((value, failure) -> {
                    if (failure == null) {
                        result.complete(value);
                    } else if (Failures.of(failure) instanceof BackendUnavailableException) {
                        repeat(session, request, result);
                    } else {
                        result.completeExceptionally(failure);
                    }
                }));
    }
}
