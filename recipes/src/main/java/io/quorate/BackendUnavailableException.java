package io.quorate;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The backend could not be reached, or refused to serve. The operation did not happen, and a later retry may succeed.
 */
public final class BackendUnavailableException extends QuorateException {

    private static final long serialVersionUID = 1L;

    /** Why the backend does not serve. */
    public enum Reason {
        /** No member or server answered. */
        UNREACHABLE,
        /** Members answered, but too few of them to decide anything, or the database is a standby. Retry later. */
        NO_QUORUM,
        /** The backend protects itself. Retry later, and more slowly. */
        OVERLOADED,
        /** The storage or the memory of the backend is nearly full. Free space, then retry. */
        STORAGE_FULL,
        /** All members show an older state than this session has seen, as after the restore of a backup. */
        OLDER_STATE,
        /** A restore or a move into the namespace is not complete. Retry later. */
        RESTORING,
        /** The data of the namespace is moving or has moved to another backend, which the message names. */
        MOVED;

        /** Returns whether a failure, such as that of a future, is an unavailable backend with this reason. */
        public boolean isReasonOf(@Nullable Throwable failure) {
            return failure instanceof BackendUnavailableException unavailable && unavailable.reason == this;
        }
    }

    private final Reason reason;
    private final @Nullable Duration retryAfter;

    /** Creates the exception for a backend that does not answer. */
    public BackendUnavailableException(String message, @Nullable Throwable cause) {
        this(Reason.UNREACHABLE, message, null, cause);
    }

    /** Creates the exception with its reason. */
    public BackendUnavailableException(Reason reason, String message, @Nullable Throwable cause) {
        this(reason, message, null, cause);
    }

    /** Creates the exception with the time after which a retry makes sense, if that is known. */
    public BackendUnavailableException(
            Reason reason, String message, @Nullable Duration retryAfter, @Nullable Throwable cause) {
        super(Outcome.DID_NOT_HAPPEN, message, cause);
        this.reason = reason;
        this.retryAfter = retryAfter;
    }

    /** Returns why the backend does not serve. */
    public Reason reason() {
        return reason;
    }

    /** Returns the time after which a retry makes sense, if the backend knows it. */
    public Optional<Duration> retryAfter() {
        return Optional.ofNullable(retryAfter);
    }
}
