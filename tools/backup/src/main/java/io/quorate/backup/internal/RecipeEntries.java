package io.quorate.backup.internal;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.config.internal.storage.ConfigKeys;
import io.quorate.config.internal.storage.PortableConfig;
import io.quorate.queue.internal.StoredTask;
import io.quorate.recipe.AuditLog;
import io.quorate.recipe.RecipeRoots;
import java.util.List;
import java.util.Optional;

/** Recognizes the entries of recipes that a backup cannot copy as they are. */
final class RecipeEntries {

    /** The keys below which an entry without a value is only the queue of some tickets. */
    private static final List<Key> QUEUE_ROOTS = List.of(
            RecipeRoots.LOCKS,
            RecipeRoots.READ_WRITE_LOCKS,
            RecipeRoots.SEMAPHORES,
            RecipeRoots.LEADERS,
            RecipeRoots.GROUPS,
            RecipeRoots.JOB_QUEUES,
            ConfigKeys.INSTANCES);

    private RecipeEntries() {}

    static boolean isAmongQueues(Key key) {
        return QUEUE_ROOTS.stream().anyMatch(key::startsWith);
    }

    /** Returns whether the backend would remove the entry by itself. After a restore it would stay for ever. */
    static boolean isUnusedQueue(Entry entry) {
        return entry.optionalValue().map(Bytes::size).orElse(0) == 0 && isAmongQueues(entry.key());
    }

    /**
     * Returns a value that contains the revisions and times of its entry, if a recipe depends on them. A restored entry
     * has new ones. A restore writes such a value again after all other entries.
     */
    static Optional<Bytes> portableValue(Entry entry) {
        return StoredTask.portableValue(entry)
                .or(() -> PortableConfig.portableValue(entry))
                .or(() -> AuditLog.portableValue(entry));
    }
}
