package io.quorate;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if the client cannot reach the backend, or if the backend cannot accept requests at the moment. The operation
 * did not happen, and a later retry may succeed.
 */
public final class BackendUnavailableException extends QuorateException {

    private static final long serialVersionUID = 1L;

    /** The reason why the backend is unavailable. */
    public enum Reason {
        /** None of the backend's servers answered. */
        UNREACHABLE,
        /**
         * Too few of the backend's servers are available to form a majority. On PostgreSQL, the database is a read-only
         * standby, or could not confirm that it has replicated a commit. Retry later.
         */
        NO_QUORUM,
        /** The backend refuses requests because it is overloaded. Retry later, at a lower rate. */
        OVERLOADED,
        /** The storage or the memory of the backend is nearly full. Free up some space, then retry. */
        STORAGE_FULL,
        /**
         * The data on all of the backend's servers is older than data that this session has already seen. This can
         * happen after an operator has restored a backup.
         */
        OLDER_STATE,
        /**
         * An operator has begun to restore a backup or to move data into this namespace, and the data is not complete
         * yet. Retry later.
         */
        RESTORING,
        /**
         * The data of the namespace is moving or has moved to another backend. The exception's message names that
         * backend.
         */
        MOVED;

        /** Returns whether the given failure is a {@link BackendUnavailableException} with this reason. */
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

    /** Returns why the backend is unavailable. */
    public Reason reason() {
        return reason;
    }

    /** Returns the time after which a retry makes sense, if the backend knows it. */
    public Optional<Duration> retryAfter() {
        return Optional.ofNullable(retryAfter);
    }
}
