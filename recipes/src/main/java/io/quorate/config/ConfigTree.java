package io.quorate.config;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a configuration's subtree at one revision.
 *
 * <p>The value of the root, the {@link Head}, names the slot that contains the current keys. Children of the root that
 * begin with a dot are slots. The entries of other slots belong to a publish in progress, or to an old one. Without a
 * head, for example in a tree that another tool has created, the keys are below the root itself. Entries without a
 * value are only parents.
 *
 * @param rootEntry the entry of the root, or null if it does not exist
 * @param all all entries below the root
 */
record ConfigTree(Key root, @Nullable Entry rootEntry, Head head, SortedMap<Key, Entry> all) {

    private static final String SLOT_PREFIX = ".";

    /**
     * Returns the tree of the entries at and below a root.
     *
     * @throws io.quorate.config.InvalidConfigException if the head cannot be read
     */
    static ConfigTree of(Key root, Collection<Entry> entries) {
        SortedMap<Key, Entry> all = new TreeMap<>();
        entries.forEach(entry -> all.put(entry.key(), entry));
        Entry rootEntry = all.remove(root);
        Head head = Optional.ofNullable(rootEntry)
                .flatMap(Entry::optionalValue)
                .flatMap(value -> Head.parse(root, value))
                .orElse(Head.NONE);
        return new ConfigTree(root, rootEntry, head, all);
    }

    /** Returns the parent of the keys in a slot. */
    Key base(String slot) {
        return slot.equals(Head.IN_PLACE) ? root : root.child(slot);
    }

    /** Returns the current entries by their keys relative to the configuration. */
    SortedMap<String, Entry> current() {
        SortedMap<String, Entry> current = new TreeMap<>();
        Key base = base(head.slot());
        for (Entry entry : all.values()) {
            if (entry.value() != null
                    && !entry.key().equals(base)
                    && slotOf(entry.key()).equals(head.slot())) {
                current.put(relative(base, entry.key()), entry);
            }
        }
        return current;
    }

    /** Returns the configuration that readers see. */
    ConfigPublisher.Content content() {
        SortedMap<String, Entry> current = current();
        return new ConfigPublisher.Content(revision(current.values()), ConfigEntries.of(values(current)));
    }

    /**
     * Returns the revision of the last commit that changed the current entries, except for deletions without a publish.
     */
    private long revision(Collection<Entry> current) {
        long revision = head.number() == 0 || rootEntry == null ? 0 : rootEntry.modRevision();
        for (Entry entry : current) {
            revision = Math.max(revision, entry.modRevision());
        }
        // A restore writes the root last.
        boolean isAsRestored = head.restoredRevision() > 0 && rootEntry != null && revision == rootEntry.modRevision();
        return isAsRestored ? head.restoredRevision() : revision;
    }

    /** Returns the slot of a key below the root. */
    String slotOf(Key key) {
        String first = relative(root, key);
        int slash = first.indexOf('/');
        first = slash < 0 ? first : first.substring(0, slash);
        return first.startsWith(SLOT_PREFIX) ? first : Head.IN_PLACE;
    }

    /** Returns whether a relative key has the form of a slot. */
    static boolean isReserved(String relative) {
        return relative.startsWith(SLOT_PREFIX);
    }

    private static Map<String, Bytes> values(SortedMap<String, Entry> entries) {
        Map<String, Bytes> values = new TreeMap<>();
        entries.forEach((key, entry) -> entry.optionalValue().ifPresent(value -> values.put(key, value)));
        return values;
    }

    private static String relative(Key base, Key key) {
        return key.toString().substring(base.toString().length() + 1);
    }
}
