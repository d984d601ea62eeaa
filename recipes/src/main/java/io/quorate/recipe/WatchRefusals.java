package io.quorate.recipe;

import io.quorate.BackendUnavailableException;
import io.quorate.ForAuthors;
import io.quorate.Watcher;
import java.time.Duration;
import java.util.Optional;

/**
 * Reports that the backend has refused a watch with the reason {@code OVERLOADED}, for example because the data is too
 * large for the client. A watcher keeps trying after such a refusal, but a tool should show it to the operator at once.
 */
@ForAuthors
public final class WatchRefusals {

    private WatchRefusals() {}

    /** Returns the refusal of the watcher's last attempt; empty if that attempt succeeded or failed otherwise. */
    public static Optional<BackendUnavailableException> of(Watcher<?> watcher) {
        return watcher instanceof AbstractWatcher<?> known ? known.refusal() : Optional.empty();
    }

    /**
     * Works as {@link Watcher#await(Duration)} does, but stops waiting at a refusal.
     *
     * @throws BackendUnavailableException if the backend refuses the watch before the first state has arrived
     */
    public static <T> T awaitUnlessRefused(Watcher<T> watcher, Duration atMost) throws InterruptedException {
        return watcher instanceof AbstractWatcher<T> known
                ? known.await(state -> true, atMost, known::refusal)
                : watcher.await(atMost);
    }
}
