package io.quorate.spi;

import io.quorate.AccessDeniedException;
import io.quorate.BackendUnavailableException;
import io.quorate.ForAuthors;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.SessionExpiredException;

/**
 * Receives the batches of one watch, in order, on the session's event loop.
 *
 * <p>It must not block the event loop. If a listener throws, the session logs the exception with the key of the watch,
 * and the listener receives the next batch.
 */
@FunctionalInterface
@ForAuthors
public interface WatchListener {

    /** Brings the listener's view up to date. Called once per batch, the initial one first. */
    void onBatch(WatchBatch batch);

    /**
     * Reports that no batch will follow, because the session ended or the watch can never be served again. Called at
     * most once, and not when the watch was closed by its user.
     *
     * @param cause {@link SessionExpiredException}, {@link SessionClosedException}, {@link AccessDeniedException}, or
     *     {@link BackendUnavailableException} if the backend has refused a request of the watch
     */
    default void onEnd(QuorateException cause) {}
}
