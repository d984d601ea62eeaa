package io.quorate.config;

import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.internal.Printable;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Keeps a configuration up to date: holds the newest snapshot that decodes and that every validator accepts.
 *
 * <p>A snapshot never mixes two states: the watcher sees all keys of a commit or none. A configuration that does not
 * decode or that a validator refuses never becomes current. The last good snapshot stays, and the rejection lists the
 * reasons. The snapshot also stays while the backend cannot be reached. The watcher follows its client from session to
 * session, and catches up by itself.
 *
 * <p>A watcher reports states, not events: it may skip intermediate values, but the latest one always arrives.
 *
 * <p>The callback executor of the client decodes, validates, accesses files and calls the listeners, one task at a time
 * for each watcher. Safe for use by many threads.
 */
public interface ConfigWatcher<T> extends AutoCloseable {

    /** Returns the name of the configuration. */
    String name();

    /**
     * Returns the current snapshot; a volatile read.
     *
     * @throws IllegalStateException if there is none yet, with the reason. {@link #await} the first one at the start,
     *     or use {@link #latest()}
     */
    ConfigSnapshot<T> current();

    /** Returns the current snapshot, or empty before the first. */
    Optional<ConfigSnapshot<T>> latest();

    /**
     * Returns a future of the first snapshot, which completes on the callback executor. It fails with
     * {@link IllegalStateException} if the watcher is closed before there is one. Cancelling it has no other effect.
     */
    CompletableFuture<ConfigSnapshot<T>> first();

    /**
     * Returns the current snapshot, and waits for the first one at most for the given time.
     *
     * @throws TimeoutExceededException if the time is over, with the reason as far as it is known
     * @throws InterruptedException if the thread is interrupted while it waits
     * @throws IllegalStateException if there is no snapshot and the watcher is closed, or the caller runs on an event
     *     loop, which would wait for itself
     */
    ConfigSnapshot<T> await(Duration atMost) throws InterruptedException;

    /**
     * Registers a listener of snapshots that become current. Its first call reports the current snapshot, if there is
     * one. Each later snapshot follows once and in order. While a listener is busy, the changes for this watcher are
     * merged into one. If a listener throws, the client logs it.
     */
    Subscription onChange(Consumer<Change<T>> listener);

    /** Registers a listener of later rejections. They arrive in order with the changes. */
    Subscription onRejection(Consumer<Rejection> listener);

    /** Returns the reason why the newest state is not current; empty if it is, or if the watcher has seen none. */
    Optional<Rejection> rejection();

    /**
     * Returns whether the watcher has a connected session and has received the state on it. If not, the snapshot may be
     * out of date.
     */
    boolean isConnected();

    /**
     * Stops watching, and removes the status entry. Idempotent, may be called in a callback, and does not wait. The
     * current snapshot remains readable.
     */
    @Override
    void close();

    /**
     * A state of the configuration that did not become current.
     *
     * @param revision the refused revision; 0 for a file that could not be read
     * @param origin where the watcher read it
     * @param reasons everything that is wrong with it, at least one reason. They never contain a {@link Secret}
     * @param at the time of the rejection, by the clock of {@link ConfigOptions}; for display
     */
    record Rejection(long revision, ConfigSnapshot.Origin origin, List<String> reasons, Instant at) {

        /** Copies the list and escapes foreign text in it. */
        public Rejection {
            reasons = reasons.stream().map(Printable::printable).toList();
            if (reasons.isEmpty()) {
                throw new IllegalArgumentException("a rejection needs a reason");
            }
        }
    }

    /**
     * A snapshot that became current.
     *
     * @param before the snapshot before it; empty in the first call of a listener
     * @param after the snapshot that is current now
     * @param changedKeys the keys that were added, removed or modified, relative to the configuration. Empty if a
     *     commit wrote the same values again
     */
    record Change<T>(Optional<ConfigSnapshot<T>> before, ConfigSnapshot<T> after, Set<String> changedKeys) {

        /** Copies the set, in order. */
        public Change {
            changedKeys = Collections.unmodifiableSet(new TreeSet<>(changedKeys));
        }

        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }
}
