package io.quorate.config;

import io.quorate.internal.Printable;
import java.time.Instant;
import java.util.Set;

/**
 * A configuration at one revision, decoded and validated.
 *
 * @param value the decoded value
 * @param revision the revision of the last commit that changed the configuration; 0 if nothing is published. All
 *     instances see the same revision of a publish, and {@link ConfigPublisher#rollbackTo} accepts it
 * @param origin where the watcher read it
 * @param overriddenKeys the keys that an operator's override file has set; empty unless the origin is
 *     {@link Origin#OVERRIDE_FILE}
 * @param loadedAt the time at which this process read it, by the clock of {@link ConfigOptions}; for display
 */
public record ConfigSnapshot<T>(T value, long revision, Origin origin, Set<String> overriddenKeys, Instant loadedAt) {

    /** Copies the set. */
    public ConfigSnapshot {
        overriddenKeys = Set.copyOf(overriddenKeys);
    }

    /** The source of a snapshot. */
    public enum Origin {
        /** The backend. */
        BACKEND,
        /** The file that keeps the last good snapshot, because the backend could not be reached at the start. */
        LAST_GOOD_FILE,
        /** An operator's file, which overrides single keys of the other two. */
        OVERRIDE_FILE
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
