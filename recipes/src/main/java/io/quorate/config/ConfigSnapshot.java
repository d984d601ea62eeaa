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
 * @param revision the number of the revision, counted from 1; 0 if nothing is published. To restore a published
 *     revision later, pass its number to {@link ConfigUpdate#rollbackTo}
 * @param origin where the watcher read the configuration
 * @param changedKeys the sorted keys that were added, removed or modified since the previous snapshot. The keys do not
 *     include the configuration's name. In the first snapshot that a watcher or listener receives, all keys count as
 *     changed. The set is empty if a new revision has the same values as the previous one
 * @param ignoredKeys the sorted keys that the codec does not know. They may be meant for another release of your
 *     application
 * @param restartKeys the keys whose new values may take effect only after a restart,
 *     {@linkplain ConfigCodec.KeyReport#needsRestart according to the codec}
 * @param restartReasons the sorted reasons that the codec has given for those keys, if any
 * @param loadedAt when this process read the configuration; for display
 */
public record ConfigSnapshot<T>(
        T value,
        long revision,
        Origin origin,
        Set<String> changedKeys,
        Set<String> ignoredKeys,
        @Incubating Set<String> restartKeys,
        @Incubating Set<String> restartReasons,
        Instant loadedAt) {

    /** Creates a snapshot without reasons for a restart. */
    @ForAuthors
    public ConfigSnapshot(
            T value,
            long revision,
            Origin origin,
            Set<String> changedKeys,
            Set<String> ignoredKeys,
            Set<String> restartKeys,
            Instant loadedAt) {
        this(value, revision, origin, changedKeys, ignoredKeys, restartKeys, Set.of(), loadedAt);
    }

    /** Copies the sets. Later releases of Quorate may add components to this record. */
    @ForAuthors
    public ConfigSnapshot {
        changedKeys = Collections.unmodifiableSet(new TreeSet<>(changedKeys));
        restartKeys = Collections.unmodifiableSet(new TreeSet<>(restartKeys));
        restartReasons = Collections.unmodifiableSet(new TreeSet<>(restartReasons));
        ignoredKeys = Collections.unmodifiableSet(new TreeSet<>(ignoredKeys));
    }

    /** The source of a snapshot. */
    public enum Origin {
        /**
         * The snapshot comes from the backend. It is the published revision, or an earlier revision if the watcher
         * refused the published one.
         */
        BACKEND,
        /**
         * The snapshot comes from the {@linkplain ConfigWatcher.Builder#lastGoodFile last good file}. At startup, the
         * backend was unreachable or had no newer valid revision.
         */
        LAST_GOOD_FILE,
        /**
         * The snapshot is a <i>canary</i>: a revision that only some instances try out. If the canary is withdrawn, the
         * watcher returns to the published revision, so the next snapshot has a lower revision number.
         */
        CANARY,
        /**
         * The snapshot holds your record's default values, because the backend was unreachable at startup and there is
         * no last good file. Its revision is 0, and the published values may differ. Only
         * {@link ConfigWatcher#current()} returns such a snapshot.
         */
        DEFAULTS
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
