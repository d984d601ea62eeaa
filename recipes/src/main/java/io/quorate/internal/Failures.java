package io.quorate.internal;

import io.quorate.Commit;
import io.quorate.CommitFailedException.Reason;
import io.quorate.CommitResult;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.spi.Session;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Converts the failures of futures to {@link QuorateException}. */
public final class Failures {

    private Failures() {}

    /** Returns the cause without the wrapper that dependent stages add. */
    public static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /**
     * Returns whether a commit did not happen because the entry that it changes or creates is no longer as its sender had read it. The sender should
     * read it and decide again.
     */
    public static boolean isOutdated(@Nullable Throwable failure) {
        return Reason.UNEXPECTED_REVISION.isReasonOf(failure)
                || Reason.NO_SUCH_KEY.isReasonOf(failure)
                || Reason.KEY_EXISTS.isReasonOf(failure);
    }

    /** Returns a handler for failures of a commit, which takes another step if the commit {@linkplain #isOutdated was outdated}. */
    public static <T> Function<Throwable, CompletableFuture<T>> ifOutdated(Supplier<CompletableFuture<T>> next) {
        return failure -> isOutdated(cause(failure)) ? next.get() : CompletableFuture.failedFuture(failure);
    }

    /**
     * Sends a commit from a callback, where an exception would reach no caller. If the session refuses the commit at once, for example because
     * a value is too large, the future fails.
     */
    public static CompletableFuture<CommitResult> commit(Session session, Commit commit) {
        try {
            return session.commit(commit);
        } catch (QuorateException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns the failure without the wrapper that dependent stages add. */
    public static QuorateException of(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : cause(failure);
        if (cause instanceof QuorateException known) {
            return known;
        }
        return new OutcomeUnknownException("an operation ended in an unexpected way: " + cause, cause);
    }
}
