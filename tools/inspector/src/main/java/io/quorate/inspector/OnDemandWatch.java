package io.quorate.inspector;

import io.quorate.BackendUnavailableException;
import io.quorate.Watcher;
import io.quorate.recipe.WatchRefusals;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Watches all recipes of one kind as long as a page asks for them. Thread-safe.
 *
 * @param <T> the state of one recipe
 */
final class OnDemandWatch<T> {

    /** How long the watcher lives after the last question. */
    static final Duration UNUSED = Duration.ofSeconds(30);

    /** How long the first question waits for the backend. */
    private static final Duration FIRST_ANSWER_TIMEOUT = Duration.ofSeconds(5);

    private final Supplier<Watcher<SortedMap<String, T>>> opener;
    private @Nullable Watcher<SortedMap<String, T>> watcher;
    private long asked;
    private boolean closed;

    /** Creates a closed watch. The first question opens it. */
    OnDemandWatch(Supplier<Watcher<SortedMap<String, T>>> opener) {
        this.opener = opener;
    }

    private synchronized Watcher<SortedMap<String, T>> watcher() {
        if (closed) {
            throw new IllegalStateException("the inspector is closed");
        }
        asked = System.nanoTime();
        if (watcher == null) {
            watcher = opener.get();
        }
        return watcher;
    }

    /** Returns the latest states by name, without waiting; none until the backend has answered. */
    SortedMap<String, T> all() {
        try {
            return watcher().current();
        } catch (BackendUnavailableException e) {
            return Collections.emptySortedMap();
        }
    }

    /**
     * Waits until the backend has answered once, with the states or with a {@linkplain #refusal refusal}.
     *
     * @throws io.quorate.TimeoutExceededException if that takes too long
     */
    void await() throws InterruptedException {
        try {
            WatchRefusals.awaitUnlessRefused(watcher(), FIRST_ANSWER_TIMEOUT);
        } catch (BackendUnavailableException refused) {
            // The section shows the refusal as its problem.
        }
    }

    /** Returns why the backend refuses the watch, if it does. */
    synchronized Optional<String> refusal() {
        return Optional.ofNullable(watcher).flatMap(WatchRefusals::of).map(Throwable::getMessage);
    }

    /** Returns for how long the states may have been out of date; zero after a refusal, which is an answer. */
    synchronized Duration age() {
        return watcher == null || refusal().isPresent() ? Duration.ZERO : watcher.age();
    }

    synchronized void closeIfUnused() {
        if (System.nanoTime() - asked > UNUSED.toNanos()) {
            closeWatcher();
        }
    }

    /** Closes the watcher. A question that is still in progress opens no other. */
    synchronized void close() {
        closed = true;
        closeWatcher();
    }

    private synchronized void closeWatcher() {
        if (watcher != null) {
            watcher.close();
            watcher = null;
        }
    }
}
