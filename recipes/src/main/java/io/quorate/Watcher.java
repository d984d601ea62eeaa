package io.quorate;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Keeps an up-to-date local copy of some state in the backend, such as the members of a group.
 *
 * <pre>{@code
 * Watcher<GroupSnapshot> workers = quorate.watchGroup("workers");
 * GroupSnapshot first = workers.await(Duration.ofSeconds(5));
 * workers.onChange(change -> System.out.println(change.after().members()));
 * }</pre>
 *
 * <p>A watcher begins to read in the background when it is created. Its first state from the backend includes each
 * write that was confirmed before that, unless a {@code GuardedBackend} is open. It continues until it is closed, even
 * if the client's session expires. Each state that the watcher reports really existed in the backend. The watcher may
 * skip intermediate states, but the latest state always arrives.
 *
 * <p>While the backend is unreachable, the watcher keeps its last state. {@link #age()} says for how long that state
 * may have been out of date. A watcher is thread-safe.
 *
 * @param <T> the type of the state, which is immutable
 */
public interface Watcher<T> extends AutoCloseable {

    /** Returns the name of the watched object, such as the name of the group. */
    String name();

    /**
     * Returns the latest state from memory, without waiting. At startup, call {@link #await(Duration)} first.
     *
     * @throws BackendUnavailableException if the first state has not arrived yet; the message gives the reason, if it
     *     is known
     */
    T current();

    /**
     * Returns the latest state. If no state has arrived yet, waits for the first one.
     *
     * @throws TimeoutExceededException if no state arrives within {@code atMost}; the message gives the reason, if it
     *     is known
     * @throws SessionClosedException if the client is closed before a state has arrived
     * @throws IllegalStateException if the watcher is closed while its client is open, or if you call this method from
     *     the client's internal event-loop thread
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    default T await(Duration atMost) throws InterruptedException {
        return await(state -> true, atMost);
    }

    /**
     * Waits until the state meets a condition, and returns that state.
     *
     * @param condition tested on the calling thread, first with the latest state and then with each new state
     * @throws TimeoutExceededException if no state meets the condition within {@code atMost}
     * @throws SessionClosedException if the client is closed before such a state has arrived
     * @throws IllegalStateException if the watcher is closed while its client is open, or if you call this method from
     *     the client's internal event-loop thread
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    T await(Predicate<? super T> condition, Duration atMost) throws InterruptedException;

    /**
     * Returns a future that completes with the first state that meets a condition. The current state is tested first.
     * The client's callback executor tests the condition and completes the future. To stop waiting, cancel the future.
     *
     * <p>If the client is closed, the future fails with {@link SessionClosedException}. If the watcher is closed while
     * its client is open, the future fails with {@link IllegalStateException}.
     */
    CompletableFuture<T> awaitAsync(Predicate<? super T> condition);

    /**
     * Registers a listener for changes. If the watcher already has a state, the listener receives that state at once.
     *
     * <p>The client's callback executor delivers the changes in order, one at a time. States that arrive while the
     * listener is running are merged into one change. If the listener throws an exception, the client logs it.
     *
     * @return a subscription; close it to remove the listener and to drop the changes that it has not received yet
     * @throws SessionClosedException if the client is closed
     * @throws IllegalStateException if the watcher is closed while its client is open
     */
    Subscription onChange(Consumer<? super Change<T>> listener);

    /** Returns whether the watcher has read its first state and is currently receiving updates from the backend. */
    default boolean isConnected() {
        return age().isZero();
    }

    /**
     * Returns for how long the state may have been out of date. The result is zero while the watcher is
     * {@linkplain #isConnected() connected}. Otherwise it is the time since the connection was lost. Before the first
     * state has arrived, it is the time since the watcher was created.
     */
    Duration age();

    /**
     * Stops watching, and drops the changes that listeners have not received yet. You can still read the last state.
     * You can call this method from any thread, and more than once.
     *
     * <p>If the watcher is saving its state to a local file, the <i>last good file</i>, this method waits for that, at
     * most for the operation timeout. It skips that wait if you call it from a callback or from the client's internal
     * event-loop thread. A {@linkplain io.quorate.config.ConfigWatcher#close() watcher of a configuration} also waits
     * briefly until its status is removed.
     */
    @Override
    void close();

    /**
     * A change of the state, as one listener sees it.
     *
     * @param before the state that the listener received last; in the first call, this is an empty state, such as a
     *     group without members
     * @param after the latest state
     */
    record Change<T>(T before, T after) {}
}
