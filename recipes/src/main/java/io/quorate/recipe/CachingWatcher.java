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
 * <p>The projection and {@link #adopt} run on the recipe's serial executor, one call at a time, and must not block.
 * That executor has no thread: it borrows the one that submits a task, usually the session's event loop. Listeners run
 * on the callback executor instead, so a slow listener does not delay {@link #current()}.
 *
 * @param <T> the state; immutable
 */
@ForAuthors
public class CachingWatcher<T> extends AbstractWatcher<T> {

    private final Projection<T> projection;

    /**
     * Creates a watcher that does not watch yet. Call {@link #begin()} once, after the constructor has returned.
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

    /**
     * Returns a watcher as {@link #start} does, whose first state is never older than this call. So it has no state
     * while an open {@code GuardedBackend} refuses reads.
     */
    public static <T> Watcher<T> startWithLatest(
            RecipeHost host, String kind, String name, Key root, Projection<T> projection) {
        CachingWatcher<T> watcher = new CachingWatcher<>(host, kind, name, root, projection);
        watcher.requireLatest();
        watcher.begin();
        return watcher;
    }

    /**
     * Lets a subclass update data that it derives from the state, such as a balancer's list of instances. The serial
     * executor calls it for each new state, before {@link #current()} or a listener sees that state.
     */
    protected void adopt(T state) {}

    /**
     * Offers a fallback state, such as one from a file, to use until the backend answers. Has no effect if there is a
     * state already. It does not start the watch, so {@link #begin()} is still required. Any thread may call it.
     */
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
            // Nothing has changed. Null tells the superclass to publish nothing.
            return null;
        }
        adopt(state);
        return state;
    }

    @Override
    public boolean isConnected() {
        // The age becomes zero a moment before the first state is visible, so that a listener never sees it outdated.
        return latestOrNull() != null && super.isConnected();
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
