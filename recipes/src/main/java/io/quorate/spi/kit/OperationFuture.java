package io.quorate.spi.kit;

import io.quorate.ForAuthors;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The future of an operation. It notifies the operation when the caller completes it, by cancelling or by a timeout.
 *
 * <p>The backend completes it with {@link #settle} or {@link #fail}, on the event loop.
 *
 * @param <T> the result of the operation
 */
@ForAuthors
public final class OperationFuture<T extends @Nullable Object> extends CompletableFuture<T> {

    private final SessionEventLoop eventLoop;
    private final Runnable whenAbandoned;

    /**
     * Creates an incomplete future.
     *
     * @param whenAbandoned runs on the event loop after the caller has completed the future
     */
    public OperationFuture(SessionEventLoop eventLoop, Runnable whenAbandoned) {
        this.eventLoop = eventLoop;
        this.whenAbandoned = whenAbandoned;
    }

    /** Completes the future with the result of the operation. Returns false if the caller has completed it before. */
    public boolean settle(@Nullable T value) {
        return super.complete(value);
    }

    /** Completes the future with the failure of the operation. */
    public void fail(Throwable cause) {
        super.completeExceptionally(cause);
    }

    @Override
    public boolean complete(T value) {
        return abandon(super.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable cause) {
        return abandon(super.completeExceptionally(cause));
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return abandon(super.cancel(mayInterruptIfRunning));
    }

    @Override
    public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
        return new CompletableFuture<>();
    }

    private boolean abandon(boolean isFirst) {
        if (isFirst) {
            eventLoop.post(whenAbandoned);
        }
        return isFirst;
    }
}
