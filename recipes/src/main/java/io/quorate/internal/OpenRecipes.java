package io.quorate.internal;

import static io.quorate.spi.internal.Printable.printable;

import io.quorate.Subscription;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** Ends the open recipes of a client, such as the body of a leader, before its session closes. Safe for use by many threads. */
public final class OpenRecipes {

    private final ReentrantLock lock = new ReentrantLock();
    private final Set<Supplier<? extends CompletableFuture<?>>> open = new LinkedHashSet<>();
    private final Set<Supplier<? extends CompletableFuture<?>>> last = new LinkedHashSet<>();
    private volatile boolean ended;

    /**
     * Registers something that has to come to an end.
     *
     * @param end begins the end; the future must complete even if the backend is down
     * @return closes once it has ended by itself
     */
    public Subscription add(Supplier<? extends CompletableFuture<?>> end) {
        return add(open, end);
    }

    /** Registers something that ends after all others, because their user code may need it until then. Otherwise like {@link #add}. */
    public Subscription addLast(Supplier<? extends CompletableFuture<?>> end) {
        return add(last, end);
    }

    private Subscription add(
            Set<Supplier<? extends CompletableFuture<?>>> stage, Supplier<? extends CompletableFuture<?>> end) {
        lock.lock();
        try {
            stage.add(end);
        } finally {
            lock.unlock();
        }
        return () -> remove(end);
    }

    /** Ends all of it. Completes when everything has ended; never fails. */
    public CompletableFuture<Void> end() {
        ended = true;
        return end(open).thenCompose(done -> end(last));
    }

    private CompletableFuture<Void> end(Set<Supplier<? extends CompletableFuture<?>>> stage) {
        List<CompletableFuture<?>> ends = new ArrayList<>();
        copy(stage).forEach(one -> ends.add(one.get()));
        return CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new))
                .handle((done, failure) -> null);
    }

    /** Returns the exception for the use of a closed recipe. Its advice depends on whether the client is closed, too. */
    public IllegalStateException closedException(String what) {
        return new IllegalStateException(printable(
                what + (ended ? " is closed, as its client is closed; open another" : " is closed; create another")));
    }

    private List<Supplier<? extends CompletableFuture<?>>> copy(Set<Supplier<? extends CompletableFuture<?>>> stage) {
        lock.lock();
        try {
            return List.copyOf(stage);
        } finally {
            lock.unlock();
        }
    }

    private void remove(Supplier<? extends CompletableFuture<?>> end) {
        lock.lock();
        try {
            open.remove(end);
            last.remove(end);
        } finally {
            lock.unlock();
        }
    }
}
