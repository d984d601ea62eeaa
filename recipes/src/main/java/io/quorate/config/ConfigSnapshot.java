package io.quorate.config;

import io.quorate.internal.Printable;
import java.time.Instant;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * A configuration at one revision, decoded and validated.
 *
 * @param value the decoded value
 * @param revision the revision of the last commit that changed the configuration; 0 if nothing is published. All
 *     instances see the same revision of a publish, and {@link ConfigPublisher#rollbackTo} accepts it
 * @param origin where the watcher read it
 * @param changedKeys the keys that were added, removed or modified since the snapshot before, in order and relative to
 *     the configuration. All keys in the first snapshot of a watcher or a listener; empty if a commit wrote the same
 *     values again
 * @param overriddenKeys the keys that an operator's override file has set; empty unless the origin is
 *     {@link Origin#OVERRIDE_FILE}
 * @param ignoredKeys the keys that the codec does not know, in order. They may be meant for another release
 * @param loadedAt the time at which this process read it, by the watcher's {@linkplain ConfigWatcher.Builder#clock
 *     clock}; for display
 */
public record ConfigSnapshot<T>(
        T value,
        long revision,
        Origin origin,
        Set<String> changedKeys,
        Set<String> overriddenKeys,
        Set<String> ignoredKeys,
        Instant loadedAt) {

    /** Copies the sets. */
    public ConfigSnapshot {
        changedKeys = Collections.unmodifiableSet(new TreeSet<>(changedKeys));
        overriddenKeys = Set.copyOf(overriddenKeys);
        ignoredKeys = Collections.unmodifiableSet(new TreeSet<>(ignoredKeys));
    }

    ConfigSnapshot<T> withOrigin(Origin other) {
        return new ConfigSnapshot<>(value, revision, other, changedKeys, overriddenKeys, ignoredKeys, loadedAt);
    }

    ConfigSnapshot<T> withChangedKeys(Set<String> keys) {
        return new ConfigSnapshot<>(value, revision, origin, keys, overriddenKeys, ignoredKeys, loadedAt);
    }

    /** The source of a snapshot. */
    public enum Origin {
        /** The backend. */
        BACKEND,
        /**
         * The file that keeps the last good snapshot, because the backend could not be reached at the start, or had no
         * newer valid revision.
         */
        LAST_GOOD_FILE,
        /** An operator's file, which overrides single keys of any other origin. */
        OVERRIDE_FILE,

        /** An earlier revision, because the watcher refused the published one and had no snapshot to keep. */
        HISTORY,

        /** A revision for some instances only. If it is withdrawn, a snapshot with a smaller revision follows. */
        CANARY
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
