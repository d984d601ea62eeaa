package io.quorate.value;

import io.quorate.BackendUnavailableException;
import io.quorate.OutcomeUnknownException;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.TooLargeException;
import io.quorate.Watcher;
import io.quorate.recipe.RecipeHost;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * One value that all clients of a backend share, and change atomically.
 *
 * <p>Every change is a replicated write: a few hundred in a second are fine, so do not use it for metrics. A blocking
 * method waits at most for the operation timeout of the client. Safe for use by many threads.
 *
 * @param <T> an immutable type
 */
public interface AtomicValue<T> {

    /**
     * Returns the value of the given name, which all clients on the same backend and namespace share.
     *
     * @param initial the value until a client changes it, and again after its entry was deleted
     * @throws SessionClosedException if the client is closed
     */
    static <T> AtomicValue<T> of(RecipeHost host, String name, ValueCodec<T> codec, T initial) {
        return SharedValues.of(host).atomicValue(name, codec, initial);
    }

    /** Returns the name. */
    String name();

    /**
     * Reads the latest value, including every change that was confirmed to any client before the call. To read often,
     * use {@link #watch}.
     *
     * @throws TimeoutExceededException if the backend did not answer in time
     * @throws BackendUnavailableException if the backend cannot be reached
     * @throws IllegalStateException if the codec cannot decode what another program or release has stored
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    T get() throws InterruptedException;

    /** Reads the latest value without blocking. The future completes on the callback executor. */
    CompletableFuture<T> getAsync();

    /**
     * Reads the latest value with its revision, for {@link #compareAndSet}. Unlike {@link #get}, this method succeeds
     * for a value that the codec cannot decode, so that you can replace it.
     *
     * @throws TimeoutExceededException if the backend did not answer in time
     * @throws BackendUnavailableException if the backend cannot be reached
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    Versioned<T> getVersioned() throws InterruptedException;

    /** Reads the latest value with its revision, without blocking. The future completes on the callback executor. */
    CompletableFuture<Versioned<T>> getVersionedAsync();

    /**
     * Replaces the value if it has not changed since it was read. Revisions are compared: a value that was changed and
     * changed back, or deleted and created again, is another one. A deleted value equals one that was never written.
     *
     * @param expected a result of {@link #getVersioned}, or a state of a watcher of this value
     * @return false if the value has changed, and nothing was replaced
     * @throws TooLargeException if the encoded value exceeds the limit of the backend
     * @throws OutcomeUnknownException if the value may have been replaced, or may not; read it to find out
     * @throws BackendUnavailableException if the backend cannot be reached; nothing was replaced
     * @throws InterruptedException if the thread is interrupted while it waits; the value may have been replaced
     */
    boolean compareAndSet(Versioned<T> expected, T value) throws InterruptedException;

    /**
     * Runs {@link #compareAndSet} without blocking. The future completes on the callback executor. Cancelling it does
     * not undo the change.
     */
    CompletableFuture<Boolean> compareAndSetAsync(Versioned<T> expected, T value);

    /**
     * Replaces the value by the result of a function, and returns the new value. If another client changes the value in
     * between, the function is called again with that client's value.
     *
     * @param update called by this thread, perhaps several times, so it must have no side effects. If it throws, this
     *     method throws the same, and nothing is replaced
     * @throws TimeoutExceededException if the backend or the function took too long; nothing was replaced
     * @throws OutcomeUnknownException if the value may have been replaced, or may not; read it to find out
     * @throws BackendUnavailableException if the backend cannot be reached; nothing was replaced
     * @throws InterruptedException if the thread is interrupted while it waits; the value may have been replaced
     */
    T updateAndGet(UnaryOperator<T> update) throws InterruptedException;

    /**
     * Runs {@link #updateAndGet} without blocking. The callback executor calls the function and completes the future.
     * Cancelling it stops further attempts, but does not undo a change.
     */
    CompletableFuture<T> updateAndGetAsync(UnaryOperator<T> update);

    /**
     * Watches the value. The watcher begins at once, see {@link Watcher}. Close it when you no longer need it.
     *
     * @throws SessionClosedException if the client is closed
     */
    Watcher<Versioned<T>> watch();

    /**
     * A value as it was at one revision.
     *
     * @param <T> the type of the value
     */
    interface Versioned<T> {

        /**
         * Returns the value; the initial one if the backend has none.
         *
         * @throws IllegalStateException if the codec cannot decode what another program or release has stored
         */
        T value();

        /** Returns the revision of the last change, or 0 if the backend has no value. */
        long revision();
    }
}
