package io.quorate.recipe;

import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.SessionExpiredException;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets a session for some work, and another one whenever that work fails. After an expiry it continues at once, and
 * after other failures with delays that grow from 100 ms to 10 seconds.
 *
 * <p>Confined to its executor, except for {@link #lastFailure()}.
 */
@ForAuthors
public final class SessionLoop {

    private final RecipeContext context;
    private final Executor executor;
    private final Consumer<Session> onSession;
    private final Consumer<QuorateException> onFailure;
    private final Timer timer;
    private final Backoff backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(10));
    private volatile @Nullable QuorateException lastFailure;
    private boolean isConnecting;
    private boolean isClosed;

    /**
     * Creates a loop that {@link #connect()} starts.
     *
     * @param executor runs one task at a time, and calls both consumers
     * @param onSession begins the work on a session. If it throws a {@link QuorateException}, the loop tries again
     * @param onFailure learns of each failure after which the loop pauses, before {@link #lastFailure()} changes. If
     *     the client or its backend is closed, the loop is {@linkplain #isClosed() closed} by then
     */
    public SessionLoop(
            RecipeContext context,
            Executor executor,
            Consumer<Session> onSession,
            Consumer<QuorateException> onFailure) {
        this.context = context;
        this.executor = executor;
        this.onSession = requireNonNull(onSession, "onSession");
        this.onFailure = requireNonNull(onFailure, "onFailure");
        this.timer = new Timer(context, executor);
    }

    /** Asks for the open session, or for a new one. Does nothing while such a request is under way. */
    public void connect() {
        if (isClosed || isConnecting) {
            return;
        }
        isConnecting = true;
        timer.cancel();
        context.session()
                .whenComplete((session, failure) -> executor.execute(() -> {
                    isConnecting = false;
                    if (isClosed) {
                        return;
                    }
                    if (session != null) {
                        use(session);
                    } else {
                        QuorateException cause = Failures.of(failure);
                        isClosed = cause instanceof SessionClosedException;
                        pause(cause);
                    }
                }));
    }

    private void use(Session session) {
        try {
            onSession.accept(session);
        } catch (QuorateException e) {
            retry(e);
        }
    }

    /** Reports that the work has failed. The loop begins it again, once, however many failures follow meanwhile. */
    public void retry(QuorateException cause) {
        if (cause instanceof SessionExpiredException
                || (context.isClosed() && cause instanceof SessionClosedException)) {
            // If the client is closed, this request fails too, and that closes the loop.
            connect();
        } else if (!isClosed && !isConnecting) {
            pause(cause);
        }
    }

    private void pause(QuorateException cause) {
        onFailure.accept(cause);
        lastFailure = cause;
        if (!isClosed) {
            timer.set(backoff.next(), this::connect);
        }
    }

    /**
     * Reports that the work is under way. The loop forgets the last failure and begins with the shortest delay again.
     */
    public void succeeded() {
        lastFailure = null;
        backoff.reset();
    }

    /** Returns the last failure, unless the work has succeeded since. */
    public Optional<QuorateException> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }

    /** Returns whether the loop has ended. */
    public boolean isClosed() {
        return isClosed;
    }

    /** Ends the loop. It calls neither consumer again. */
    public void close() {
        isClosed = true;
        timer.cancel();
    }
}
