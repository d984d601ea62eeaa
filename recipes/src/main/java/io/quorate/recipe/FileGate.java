package io.quorate.recipe;

import io.quorate.ForAuthors;
import io.quorate.internal.Durations;
import io.quorate.internal.EscapingLogger;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.slf4j.Logger;

/**
 * Lets a recipe access a file until it closes, and reports when the last access has ended. Thread-safe; never blocks.
 */
@ForAuthors
public final class FileGate {

    private static final Logger log = EscapingLogger.of(FileGate.class);

    private final String owner;
    private final AtomicInteger running = new AtomicInteger();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean closed;

    /** Creates an open gate. The owner is the recipe's name in the log. */
    public FileGate(String owner) {
        this.owner = owner;
    }

    /** Begins an access unless the gate is closed. If this returns true, the caller must call {@link #leave()}. */
    public boolean enter() {
        // Count first, so that either this thread sees the close, or the closing thread sees this access.
        running.incrementAndGet();
        if (closed) {
            leave();
            return false;
        }
        return true;
    }

    /** Ends an access. */
    public void leave() {
        running.decrementAndGet();
        completeIfEnded();
    }

    /** Refuses all further accesses. Idempotent. */
    public void close() {
        closed = true;
        completeIfEnded();
    }

    private void completeIfEnded() {
        if (closed && running.get() == 0) {
            ended.complete(null);
        }
    }

    /**
     * Returns a future that completes when the gate is closed and no access runs.
     *
     * @param timeout after this time the gate closes and the future completes anyway, because a disk may hang
     * @param timer runs a task after a delay
     */
    public CompletableFuture<Void> whenEnded(Duration timeout, BiConsumer<Duration, Runnable> timer) {
        if (!ended.isDone()) {
            timer.accept(timeout, () -> {
                close();
                if (ended.complete(null)) {
                    log.warn(
                            "The {} closed although an access to its file has not ended within {}",
                            owner,
                            Durations.format(timeout));
                }
            });
        }
        return ended;
    }
}
