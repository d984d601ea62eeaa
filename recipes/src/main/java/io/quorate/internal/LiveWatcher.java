package io.quorate.internal;

import static io.quorate.spi.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.Watcher;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticker;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.internal.EscapingLogger;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the state of a subtree up to date, from session to session.
 *
 * <p>The thread that delivers a batch computes the new state, so that {@link #current()} does not wait for a callback. Only user
 * code runs on the callback executor.
 */
public class LiveWatcher<T> implements Watcher<T>, Feed.Listener {

    private static final Logger log = EscapingLogger.of(LiveWatcher.class);

    private final Client client;
    private final String what;
    private final String name;
    private final Projection<T> projection;
    private final SerialExecutor flow;
    private final SerialExecutor callbacks;
    private final Feed feed;
    private final Ticker ticker;
    private final List<Registration> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable T current;

    /** Completes with the next state, or when the watcher is closed. */
    private volatile CompletableFuture<@Nullable Void> next = new CompletableFuture<>();

    /** When the state began to be possibly out of date, on the client's ticker; {@code null} while it is kept up to date. */
    private volatile @Nullable Long outdatedSince;

    private volatile @Nullable QuorateException obstacle;
    private volatile boolean closed;
    private volatile Subscription closing = () -> {};
    private Subscription sessionState = () -> {};

    /**
     * Creates a watcher that {@link #begin()} starts.
     *
     * @param what the kind of thing that is watched, in words, such as {@code group}
     * @param root the key that is watched, with all below it
     */
    protected LiveWatcher(Client client, String what, String name, Key root, Projection<T> projection) {
        this.client = client;
        this.what = what + " '" + name + "'";
        this.name = name;
        this.projection = projection;
        this.flow = new SerialExecutor(this.what, Runnable::run);
        this.callbacks = new SerialExecutor("the watcher of " + this.what, client.callbackExecutor());
        this.feed = new Feed(client, flow, root, Watch.Scope.SUBTREE, this);
        this.ticker = client.sessions().ticker();
        this.outdatedSince = ticker.nanos();
    }

    /** Returns a watcher that has begun to read. The parameters are those of the constructor. */
    public static <T> LiveWatcher<T> start(
            Client client, String what, String name, Key root, Projection<T> projection) {
        LiveWatcher<T> watcher = new LiveWatcher<>(client, what, name, root, projection);
        watcher.begin();
        return watcher;
    }

    /** Returns a watcher as {@link #start} does, whose first state is not older than this call. */
    public static <T> LiveWatcher<T> startWithLatest(
            Client client, String what, String name, Key root, Projection<T> projection) {
        LiveWatcher<T> watcher = new LiveWatcher<>(client, what, name, root, projection);
        watcher.begin(watcher.feed::connectToLatest);
        return watcher;
    }

    /** Begins to read. */
    protected final void begin() {
        begin(feed::connect);
    }

    private void begin(Runnable connection) {
        closing = client.openRecipes().add(() -> {
            close();
            return CompletableFuture.completedFuture(null);
        });
        flow.execute(connection);
    }

    /** Receives each state before others can see it, on the thread that delivers the batch. Must not block. */
    protected void adopt(T state) {}

    /** Makes a state current that comes from elsewhere, such as a file, unless there is one already. */
    public void beginWith(T state) {
        flow.execute(() -> {
            if (current == null && !closed) {
                adopt(state);
                current = state;
                announce();
            }
        });
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public T current() {
        T state = current;
        if (state == null) {
            throw new BackendUnavailableException(
                    what + " was not read yet: " + whyNotYet() + "; await the first state at the start", obstacle);
        }
        return state;
    }

    @Override
    public T await(Predicate<? super T> condition, Duration atMost) throws InterruptedException {
        requireNonNull(condition, "condition");
        client.refuseToWaitOnLane();
        long begun = ticker.nanos();
        while (true) {
            // First, so that no state is missed that arrives while the condition is judged.
            CompletableFuture<@Nullable Void> change = next;
            T state = current;
            if (state != null && condition.test(state)) {
                return state;
            }
            refuseIfClosed();
            Duration left = atMost.minusNanos(ticker.nanos() - begun);
            client.sessions().letTimePass(change, Await.countable(left));
            Await.shared(left, change, () -> new TimeoutExceededException("waiting for " + what, atMost, whyNotYet()));
        }
    }

    @Override
    public CompletableFuture<T> awaitAsync(Predicate<? super T> condition) {
        requireNonNull(condition, "condition");
        CompletableFuture<T> result = new CompletableFuture<>();
        Registration waiting = new Registration(
                change -> {
                    try {
                        if (condition.test(change.after())) {
                            result.complete(change.after());
                        }
                    } catch (Throwable e) {
                        result.completeExceptionally(e);
                    }
                },
                () -> result.completeExceptionally(closedException()));
        result.whenComplete((state, failure) -> waiting.close());
        waiting.open();
        return result;
    }

    @Override
    public Subscription onChange(Consumer<? super Change<T>> listener) {
        requireNonNull(listener, "listener");
        Registration registration = new Registration(listener, () -> {});
        registration.open();
        return registration;
    }

    @Override
    public Duration age() {
        Long since = outdatedSince;
        // Never zero, which would say that the state is up to date.
        return since == null ? Duration.ZERO : Duration.ofNanos(Math.max(1, ticker.nanos() - since));
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        flow.execute(() -> {
            feed.end();
            sessionState.close();
            outdated();
            next.complete(null);
        });
        closing.close();
        callbacks.execute(() -> listeners.forEach(Registration::end));
    }

    @Override
    public String toString() {
        return printable("watcher of " + what);
    }

    @Override
    public void onSession(Session session) {
        sessionState.close();
        sessionState = session.onState(state -> {
            if (state != SessionState.CONNECTED) {
                flow.execute(this::outdated);
            }
        });
    }

    @Override
    public void onBatch(WatchBatch batch) {
        T after = projection.apply(batch);
        if (obstacle != null) {
            obstacle = null;
            log.info("The watcher of {} can read it again", what);
        }
        boolean isNew = after != current;
        if (isNew) {
            adopt(after);
            current = after;
        }
        if (feed.isConnected()) {
            // After each reconnection a batch says that the state is up to date again.
            outdatedSince = null;
        }
        if (isNew) {
            announce();
        }
    }

    private void announce() {
        CompletableFuture<@Nullable Void> change = next;
        next = new CompletableFuture<>();
        change.complete(null);
        listeners.forEach(Registration::changed);
    }

    @Override
    public void onUnavailable(QuorateException cause) {
        if (obstacle == null) {
            log.warn("The watcher of {} cannot read it, and keeps trying: {}", what, cause.getMessage());
        }
        obstacle = cause;
        outdated();
    }

    @Override
    public void onClosed(QuorateException cause) {
        close();
    }

    private void outdated() {
        if (outdatedSince == null) {
            outdatedSince = ticker.nanos();
        }
    }

    private String whyNotYet() {
        QuorateException cause = obstacle;
        if (closed) {
            return "its watcher is closed";
        }
        if (cause != null) {
            return String.valueOf(cause.getMessage());
        }
        return current == null ? "the backend has not answered yet" : "no state has met the condition";
    }

    /**
     * Refuses to begin something on a closed watcher.
     *
     * @throws IllegalStateException if it is closed
     */
    protected final void refuseIfClosed() {
        if (closed) {
            throw closedException();
        }
    }

    private IllegalStateException closedException() {
        return client.openRecipes().closedException(toString());
    }

    /** A listener, and the state that it received last. The serial executor of the callbacks calls it. */
    private final class Registration implements Subscription {

        private final Consumer<? super Change<T>> listener;
        private final Runnable onEnd;
        private @Nullable T told;
        private volatile boolean pending;
        private volatile boolean forgotten;

        Registration(Consumer<? super Change<T>> listener, Runnable onEnd) {
            this.listener = listener;
            this.onEnd = onEnd;
        }

        void open() {
            listeners.add(this);
            if (closed) {
                // The client may be closed, too, and run no callbacks any more.
                CallbackExecutor.complete(client.callbackExecutor()::executeNow, this::end);
            } else {
                changed();
            }
        }

        /** Called by any thread, after the state has changed. */
        void changed() {
            if (!pending) {
                pending = true;
                callbacks.execute(this::tell);
            }
        }

        private void tell() {
            // First, so that a state that arrives from now on schedules another task.
            pending = false;
            T state = current;
            if (state == null || state == told || forgotten) {
                return;
            }
            Change<T> change = new Change<>(told == null ? projection.empty() : told, state);
            told = state;
            listener.accept(change);
        }

        private void end() {
            if (!forgotten) {
                close();
                onEnd.run();
            }
        }

        @Override
        public void close() {
            forgotten = true;
            listeners.remove(this);
        }
    }
}
