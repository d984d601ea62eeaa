package io.quorate.config;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.spi.WatchBatch;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Keeps the entries of a watched configuration up to date. Confined to the serial executor of the watcher. */
final class ConfigView {

    private final Key root;
    private final boolean singleEntry;
    private final Map<Key, Entry> entries = new HashMap<>();

    /** The revision of the last deletion without a publish. */
    private long deletedAt;

    private boolean mayBeEmpty;

    private ConfigEntries latest = ConfigEntries.EMPTY;
    private Optional<ConfigPublisher.Canary> canary = Optional.empty();

    ConfigView(Key root, boolean singleEntry) {
        this.root = root;
        this.singleEntry = singleEntry;
    }

    /**
     * Applies a batch and returns the state at its revision.
     *
     * @throws InvalidConfigException if this version does not understand the state
     */
    ConfigPublisher.Content apply(WatchBatch batch) {
        if (batch.initial()) {
            entries.clear();
        }
        Entry rootBefore = entries.get(root);
        for (WatchBatch.Change change : batch.changes()) {
            if (change instanceof WatchBatch.Change.Put put) {
                entries.put(put.key(), put.entry());
            } else if (change instanceof WatchBatch.Change.Removed) {
                entries.remove(change.key());
            }
        }
        ConfigPublisher.Content now = content();
        // A publish also changes the root. Deletions outside of the current slot do not matter.
        if (!batch.initial()
                && Objects.equals(rootBefore, entries.get(root))
                && !now.entries().keys().containsAll(latest.keys())) {
            deletedAt = batch.revision();
            now = content();
        }
        latest = now.entries();
        return now;
    }

    /** Returns whether the last publish has removed all keys. */
    boolean mayBeEmpty() {
        return mayBeEmpty;
    }

    /** Returns the canary of the last state that {@link #apply} has returned. */
    Optional<ConfigPublisher.Canary> canary() {
        return canary;
    }

    /** Returns the revision of the last change of the root; 0 if it does not exist. */
    long rootRevision() {
        Entry entry = entries.get(root);
        return entry == null ? 0 : entry.modRevision();
    }

    private ConfigPublisher.Content content() {
        ConfigTree tree = ConfigTree.of(root, entries.values());
        canary = CanaryEntry.read(tree);
        // Without a head, the value of a single entry is the document itself.
        ConfigPublisher.Content content = singleEntry && tree.head().equals(Head.NONE) ? document() : tree.content();
        mayBeEmpty = tree.head().isEmpty();
        boolean isDeleted = content.entries().isEmpty() && !mayBeEmpty;
        return new ConfigPublisher.Content(
                isDeleted ? deletedAt : Math.max(content.revision(), deletedAt), content.entries());
    }

    private ConfigPublisher.Content document() {
        Entry entry = entries.get(root);
        if (entry == null || entry.value() == null) {
            return new ConfigPublisher.Content(0, ConfigEntries.EMPTY);
        }
        return new ConfigPublisher.Content(
                entry.modRevision(), ConfigEntries.of(Map.of(ConfigEntries.DOCUMENT, entry.value())));
    }
}
