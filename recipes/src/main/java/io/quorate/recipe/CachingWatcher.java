package io.quorate.recipe;

import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.Watcher;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the state of a subtree up to date, from session to session. {@link RecipeContext#watch} creates one; extend
 * this class for a watcher with further methods. Safe for use by many threads.
 *
 * <p>The thread that delivers a batch computes the new state, so that {@link #current()} does not wait for a callback.
 * Only the user's code runs on the callback executor.
 *
 * @param <T> the state; immutable
 */
public class CachingWatcher<T> extends Recipe implements Watcher<T> {

    private static final Logger log = EscapingLogger.of(CachingWatcher.class);

    private final Projection<T> projection;
    private final PersistentWatch watch;
    private final Listeners<T> listeners = newListeners();

    /** One future for each thread that waits. The next state or the close completes them. */
    private final Set<CompletableFuture<Boolean>> blocked = ConcurrentHashMap.newKeySet();

    /** The unfinished futures of {@link #awaitAsync}, which the close fails. */
    private final Queue<CompletableFuture<T>> awaited = new ConcurrentLinkedQueue<>();

    /** Since when the state may be out of date, on the client's ticker; {@code null} while it is kept up to date. */
    private volatile @Nullable Long outdatedSince;

    private volatile @Nullable QuorateException lastFailure;
    private Subscription sessionState = () -> {};

    /**
     * Creates a watcher that {@link #begin()} starts.
     *
     * @param kind the kind of recipe for messages, such as {@code group}
     * @param root the key to watch, with everything below it
     */
    @SuppressWarnings("this-escape") // The watch calls its listener only after the start.
    protected CachingWatcher(RecipeHost host, String kind, String name, Key root, Projection<T> projection) {
        super(host, "watcher of " + kind, name);
        this.projection = requireNonNull(projection, "projection");
        this.watch = new PersistentWatch(context(), serialExecutor(), root, Watch.Scope.SUBTREE, new Updates());
        this.outdatedSince = context().ticker().nanos();
    }

    /** Returns a watcher as {@link RecipeContext#watch} does, whose first state is not older than this call. */
    public static <T> Watcher<T> startWithLatest(
            RecipeHost host, String kind, String name, Key root, Projection<T> projection) {
        CachingWatcher<T> watcher = new CachingWatcher<>(host, kind, name, root, projection);
        watcher.watch.requireLatest();
        watcher.begin();
        return watcher;
    }

    /** Receives each state before other threads can see it, on the serial executor. Must not block. */
    protected void adopt(T state) {}

    /** Makes a state from elsewhere current, such as that of a file, unless there is one already. */
    protected final void beginWith(T state) {
        serialExecutor().execute(() -> {
            if (listeners.state() == null && !isClosed()) {
                adopt(state);
                publish(state);
            }
        });
    }

    @Override
    protected void onStart() {
        watch.connect();
    }

    @Override
    protected CompletableFuture<?> onClose() {
        watch.close();
        sessionState.close();
        markOutdated();
        wakeBlocked();
        if (!awaited.isEmpty()) {
            // After the callbacks that are waiting, which may still find the state that they await.
            callbacks().execute(() -> awaited.forEach(this::failAsClosed));
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    protected RecipeState runningState() {
        return isConnected() ? RecipeState.ACTIVE : RecipeState.JOINING;
    }

    @Override
    public Optional<Throwable> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }

    @Override
    public T current() {
        T state = listeners.state();
        if (state == null) {
            throw new BackendUnavailableException(
                    this + " has read nothing yet: " + whyNotYet() + "; await the first state at the start",
                    lastFailure);
        }
        return state;
    }

    @Override
    public T await(Predicate<? super T> condition, Duration atMost) throws InterruptedException {
        requireNonNull(condition, "condition");
        requireNonNull(atMost, "atMost");
        context().ensureNotInEventLoop();
        long begun = context().ticker().nanos();
        while (true) {
            // First, so that a state that arrives while the condition runs is not missed.
            CompletableFuture<Boolean> change = new CompletableFuture<>();
            blocked.add(change);
            try {
                T state = listeners.state();
                if (state != null && condition.test(state)) {
                    return state;
                }
                ensureOpen();
                Duration left = atMost.minusNanos(context().ticker().nanos() - begun);
                context()
                        .await(
                                left,
                                () -> change,
                                () -> new TimeoutExceededException("waiting for " + this, atMost, whyNotYet()));
            } finally {
                blocked.remove(change);
            }
        }
    }

    @Override
    public CompletableFuture<T> awaitAsync(Predicate<? super T> condition) {
        requireNonNull(condition, "condition");
        CompletableFuture<T> result = new CompletableFuture<>();
        awaited.add(result);
        if (isClosed()) {
            awaited.remove(result);
            failAsClosed(result);
            return result;
        }
        Subscription subscription = listeners.add(state -> {
            try {
                if (condition.test(state)) {
                    result.complete(state);
                }
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        });
        var unused = result.whenComplete((state, failure) -> {
            subscription.close();
            awaited.remove(result);
        });
        return result;
    }

    private void failAsClosed(CompletableFuture<T> result) {
        try {
            ensureOpen();
        } catch (RuntimeException closed) {
            result.completeExceptionally(closed);
        }
    }

    @Override
    public Subscription onChange(Consumer<? super Change<T>> listener) {
        requireNonNull(listener, "listener");
        ensureOpen();
        AtomicReference<@Nullable T> last = new AtomicReference<>();
        return listeners.add(state -> {
            T before = last.getAndSet(state);
            listener.accept(new Change<>(before == null ? projection.empty() : before, state));
        });
    }

    @Override
    public Duration age() {
        Long since = outdatedSince;
        // Never zero, which would say that the state is up to date.
        return since == null
                ? Duration.ZERO
                : Duration.ofNanos(Math.max(1, context().ticker().nanos() - since));
    }

    private void publish(T state) {
        listeners.setState(state);
        wakeBlocked();
    }

    private void wakeBlocked() {
        blocked.forEach(change -> change.complete(true));
    }

    private void markOutdated() {
        if (outdatedSince == null) {
            outdatedSince = context().ticker().nanos();
        }
    }

    private String whyNotYet() {
        QuorateException cause = lastFailure;
        if (isClosed()) {
            return "its watcher is closed";
        }
        if (cause != null) {
            return String.valueOf(cause.getMessage());
        }
        return listeners.state() == null ? "the backend has not answered yet" : "no state has met the condition";
    }

    /** Applies the updates of the watch, on the serial executor. */
    private final class Updates implements PersistentWatch.Listener {

        @Override
        public void onSession(Session session) {
            sessionState.close();
            sessionState = session.onState(state -> {
                if (state != SessionState.CONNECTED) {
                    serialExecutor().execute(CachingWatcher.this::markOutdated);
                }
            });
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // A projection returns the same object if nothing has changed.
        public void onBatch(WatchBatch batch) {
            T state = projection.apply(batch);
            if (lastFailure != null) {
                lastFailure = null;
                log.info("The {} can read it again", CachingWatcher.this);
            }
            boolean isNew = state != listeners.state();
            if (isNew) {
                adopt(state);
            }
            if (watch.isConnected()) {
                // After each reconnection, a batch shows that the state is up to date again.
                outdatedSince = null;
            }
            if (isNew) {
                publish(state);
            }
        }

        @Override
        public void onUnavailable(QuorateException cause) {
            if (lastFailure == null) {
                log.warn("The {} cannot read it, and keeps trying: {}", CachingWatcher.this, cause.getMessage());
            }
            lastFailure = cause;
            markOutdated();
        }

        @Override
        public void onClosed(QuorateException cause) {
            var unused = closeAsync();
        }
    }
}
