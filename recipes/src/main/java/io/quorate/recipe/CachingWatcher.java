package io.quorate.recipe;

import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.Subscription;
import io.quorate.Watcher;
import io.quorate.spi.WatchBatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the state of a subtree up to date with a {@link Projection}. {@link #start} creates one; extend this class for
 * a watcher with further methods. Safe for use by many threads.
 *
 * <p>The thread that delivers a batch computes the new state, so that {@link #current()} does not wait for a callback.
 * Only the user's code runs on the callback executor.
 *
 * @param <T> the state; immutable
 */
@ForAuthors
public class CachingWatcher<T> extends AbstractWatcher<T> {

    private final Projection<T> projection;

    /**
     * Creates a watcher that {@link #begin()} starts.
     *
     * @param kind the kind of recipe for messages, such as {@code group}
     * @param root the key to watch, with everything below it
     */
    protected CachingWatcher(RecipeHost host, String kind, String name, Key root, Projection<T> projection) {
        super(host, kind, name, root);
        this.projection = requireNonNull(projection, "projection");
    }

    /**
     * Watches a key and everything below it, from session to session, until the watcher or the client is closed.
     *
     * @param kind the kind of recipe for messages, such as {@code group}
     * @throws io.quorate.SessionClosedException if the client is closed
     */
    public static <T> Watcher<T> start(RecipeHost host, String kind, String name, Key root, Projection<T> projection) {
        CachingWatcher<T> watcher = new CachingWatcher<>(host, kind, name, root, projection);
        watcher.begin();
        return watcher;
    }

    /** Returns a watcher as {@link #start} does, whose first state is not older than this call. */
    public static <T> Watcher<T> startWithLatest(
            RecipeHost host, String kind, String name, Key root, Projection<T> projection) {
        CachingWatcher<T> watcher = new CachingWatcher<>(host, kind, name, root, projection);
        watcher.requireLatest();
        watcher.begin();
        return watcher;
    }

    /** Receives each state before other threads can see it, on the serial executor. Must not block. */
    protected void adopt(T state) {}

    /** Makes a state from elsewhere current, such as that of a file, unless there is one already. */
    protected final void beginWith(T state) {
        serialExecutor().execute(() -> {
            if (latestOrNull() == null && !isClosed()) {
                adopt(state);
                publish(state);
            }
        });
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A projection returns the same object if nothing has changed.
    protected final @Nullable T apply(WatchBatch batch) {
        T state = projection.apply(batch);
        if (state == latestOrNull()) {
            return null;
        }
        adopt(state);
        return state;
    }

    @Override
    public Subscription onChange(Consumer<? super Change<T>> listener) {
        requireNonNull(listener, "listener");
        ensureOpen();
        AtomicReference<@Nullable T> last = new AtomicReference<>();
        return onState(state -> {
            T before = last.getAndSet(state);
            listener.accept(new Change<>(before == null ? projection.empty() : before, state));
        });
    }
}
