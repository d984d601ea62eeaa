package io.quorate.discovery;

import io.quorate.QuorateException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The registration of this instance in a service.
 *
 * <p>It begins when it is created, and registers the instance again by itself whenever its session has expired or its
 * entry was deleted. A lost connection does not change it. Safe for use by many threads.
 */
public interface ServiceRegistration extends AutoCloseable {

    /** Returns the name of the service. */
    String name();

    /** Returns the address at which callers reach this instance. */
    Endpoint endpoint();

    /** Returns whether callers can see this instance, and if not, why. */
    State state();

    /**
     * Takes this instance out of the service. Idempotent.
     *
     * <p>Callers that see the change send no new calls. The entry disappears after the
     * {@linkplain RegistrationOptions#drainTime() drain time}, and callers that have missed this time still learn that
     * the instance has left and has not crashed. The future completes when the entry is gone or the session has ended;
     * it never fails. Stop the server after that.
     */
    CompletableFuture<Void> closeAsync();

    /**
     * Takes this instance out of the service as {@link #closeAsync()} does, and waits until the drain time is over.
     * Stop the server after that. A call in a callback, on an event loop or by an interrupted thread does not wait.
     * Closing the client does the same for all its registrations.
     */
    @Override
    void close();

    /** Whether callers can see an instance. */
    sealed interface State {

        /**
         * It is about to be registered, or to be registered again.
         *
         * @param lastFailure why the last attempt failed, if it did
         */
        record Registering(Optional<QuorateException> lastFailure) implements State {}

        /**
         * It is registered.
         *
         * @param revision the revision at which it was registered, which identifies it in a {@link ServiceSnapshot}
         */
        record Registered(long revision) implements State {}

        /** It was closed, or its client was, and takes no new calls. */
        record Closed() implements State {}
    }
}
