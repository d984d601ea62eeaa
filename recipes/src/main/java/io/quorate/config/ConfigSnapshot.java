package io.quorate.config;

import io.quorate.ForAuthors;
import io.quorate.Incubating;
import io.quorate.internal.Printable;
import java.time.Instant;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * A configuration at one revision, decoded and validated.
 *
 * @param value the decoded value
 * @param revision its number, counted from 1; 0 if nothing is published. {@link ConfigUpdate#rollbackTo} accepts it
 * @param origin where the watcher read it
 * @param changedKeys the keys that were added, removed or modified since the snapshot before, in order and relative to
 *     the configuration. All keys in the first snapshot of a watcher or a listener; empty if a publish wrote the same
 *     values again
 * @param ignoredKeys the keys that the codec does not know, in order. They may be meant for another release
 * @param restartKeys the keys whose values the application uses only after a restart, as the codec has
 *     {@linkplain ConfigCodec.KeyReport#needsRestart reported} them
 * @param loadedAt the time at which this process read it; for display
 */
public record ConfigSnapshot<T>(
        T value,
        long revision,
        Origin origin,
        Set<String> changedKeys,
        Set<String> ignoredKeys,
        @Incubating Set<String> restartKeys,
        Instant loadedAt) {

    /** Copies the sets. Later releases may add components. */
    @ForAuthors
    public ConfigSnapshot {
        changedKeys = Collections.unmodifiableSet(new TreeSet<>(changedKeys));
        restartKeys = Collections.unmodifiableSet(new TreeSet<>(restartKeys));
        ignoredKeys = Collections.unmodifiableSet(new TreeSet<>(ignoredKeys));
    }

    /** The source of a snapshot. */
    public enum Origin {
        /** The backend: the published revision, or an earlier one if the watcher refuses that. */
        BACKEND,
        /**
         * The file that keeps the last good snapshot, because the backend could not be reached at the start, or had no
         * newer valid revision.
         */
        LAST_GOOD_FILE,
        /** A revision for some instances only. If it is withdrawn, a snapshot with a smaller revision follows. */
        CANARY,
        /**
         * The defaults of the record, with revision 0, because the backend could not be reached at the start and there
         * is no last good file. The published values may differ. Only {@link ConfigWatcher#current()} returns them.
         */
        DEFAULTS
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
