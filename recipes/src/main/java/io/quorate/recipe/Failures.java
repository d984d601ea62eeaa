package io.quorate.recipe;

import io.quorate.BackendUnavailableException;
import io.quorate.Commit;
import io.quorate.CommitFailedException.Reason;
import io.quorate.CommitResult;
import io.quorate.ForAuthors;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Unwraps and classifies the failures of futures, and repeats requests that the backend refused. */
@ForAuthors
public final class Failures {

    /** Long enough not to add to the load that made the backend refuse a request. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private Failures() {}

    /** Returns the cause without the wrapper that dependent stages add. */
    public static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /**
     * Returns whether a commit did not happen because the entry that it changes or creates is no longer as its sender
     * had read it. The sender should read it and decide again.
     */
    public static boolean isOutdated(@Nullable Throwable failure) {
        return Reason.UNEXPECTED_REVISION.isReasonOf(failure)
                || Reason.NO_SUCH_KEY.isReasonOf(failure)
                || Reason.KEY_EXISTS.isReasonOf(failure);
    }

    /**
     * Returns a handler for failures of a commit, which takes another step if the commit {@linkplain #isOutdated was
     * outdated}.
     */
    public static <T> Function<Throwable, CompletableFuture<T>> ifOutdated(Supplier<CompletableFuture<T>> next) {
        return failure -> isOutdated(cause(failure)) ? next.get() : CompletableFuture.failedFuture(failure);
    }

    /**
     * Sends a commit from a callback, where an exception would reach no caller. If the session refuses the commit at
     * once, for example because a value is too large, the future fails.
     */
    public static CompletableFuture<CommitResult> commit(Session session, Commit commit) {
        try {
            return session.commit(commit);
        } catch (QuorateException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Returns the failure without the wrapper that dependent stages add. Anything but a {@link QuorateException}, even
     * {@code null}, becomes an {@link OutcomeUnknownException}.
     */
    public static QuorateException of(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : cause(failure);
        if (cause instanceof QuorateException known) {
            return known;
        }
        return new OutcomeUnknownException("an operation ended in an unexpected way: " + cause, cause);
    }

    /** Returns a failure as the user should see it, who knows the client but not its sessions. */
    public static QuorateException forUser(RecipeContext context, QuorateException failure) {
        return context.isClosed() && failure instanceof SessionClosedException
                ? new SessionClosedException("this client is closed; open another")
                : failure;
    }

    /** Runs a task on the event loop after half a second, unless the session ends before. */
    public static void retryLater(Session session, Runnable task) {
        if (session.state().isTerminal()) {
            return;
        }
        try {
            session.eventLoop().schedule(task, RETRY_DELAY);
        } catch (RejectedExecutionException e) {
            // The session has ended in this very moment.
        }
    }

    /**
     * Repeats a request for as long as it fails with {@link BackendUnavailableException}. Use it for a request whose
     * failure no caller would see, such as a clean-up. The result is that of the last attempt, at the latest when the
     * session ends.
     */
    public static <T extends @Nullable Object> CompletableFuture<T> retryUntilServed(
            Session session, Supplier<CompletableFuture<T>> request) {
        return request.get().exceptionallyCompose(failure -> {
            if (!(of(failure) instanceof BackendUnavailableException)) {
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
        retryLater(
                session,
                () -> request.get().whenComplete((value, failure) -> {
                    if (failure == null) {
                        result.complete(value);
                    } else if (of(failure) instanceof BackendUnavailableException) {
                        repeat(session, request, result);
                    } else {
                        result.completeExceptionally(failure);
                    }
                }));
    }
}
