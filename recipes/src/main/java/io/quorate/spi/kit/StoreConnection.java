package io.quorate.spi.kit;

import io.quorate.BackendUnavailableException;
import io.quorate.ForAuthors;
import io.quorate.SessionExpiredException;
import io.quorate.SessionId;
import java.util.Optional;

/**
 * The connection of one session to its store. The author of an {@link ExchangeBackend} implements it.
 *
 * <p>One thread of the session calls {@link #exchange} and {@link #endSession}, one at a time. They may block, but
 * should give up after half of the session timeout.
 */
@ForAuthors
public interface StoreConnection extends AutoCloseable {

    /** Returns the identity that the store gave the session. It must not block. */
    SessionId id();

    /**
     * Returns whether the next exchanges should use {@link Exchange.Write.EnqueueIfEmpty}, which saves
     * {@code tryAcquire} a round trip. The default is false. Any thread calls it, and it must not block.
     */
    default boolean canEnqueueIfEmpty() {
        return false;
    }

    /** Returns this connection, or one that it wraps, if it has the given type. Any thread calls it. */
    default <T> Optional<T> unwrap(Class<T> type) {
        return type.isInstance(this) ? Optional.of(type.cast(this)) : Optional.empty();
    }

    /**
     * Sends an exchange and waits for its reply. Connects again first if the last call has failed.
     *
     * @throws SessionExpiredException if the store has ended the session
     * @throws BackendUnavailableException if there is no reply. The session is then suspended, and sends the same
     *     exchange again. Any other exception has the same effect
     * @throws OutOfMemoryError if the reply does not fit into the heap. The session repeats the exchange until its
     *     timeout has passed, and then ends. To avoid that, reply with {@link Exchange.Omissions}
     */
    Exchange.Reply exchange(Exchange exchange);

    /**
     * Ends the session in the store, and removes all its entries at one revision. If it throws, the session expires.
     */
    void endSession();

    /**
     * Releases the resources of this connection, and makes a blocked call fail. Called once, by another thread. It must
     * not block.
     */
    @Override
    void close();
}
