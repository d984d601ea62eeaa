package io.quorate.spi;

import io.quorate.BackendUnavailableException;
import io.quorate.Entry;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.internal.Printable;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Reads all entries of a namespace page by page, while other clients change them. With the corrections of the last
 * page, the persistent entries are those of one revision. An export also returns the tickets that exist from its
 * beginning to its end, and may return other entries of sessions.
 *
 * <p>Any thread may call the methods. Ask for the next page only after the last one has arrived.
 */
@ForAuthors
public interface Export extends AutoCloseable {

    /**
     * Reads the next page. The future completes on the session's event loop. If it fails with
     * {@link BackendUnavailableException}, a new export may succeed.
     */
    CompletableFuture<Page> next();

    /** Releases the export's resources. Idempotent. */
    @Override
    void close();

    /**
     * An exported entry.
     *
     * @param accessList the entry's own {@linkplain BackupSupport#restrict access list}; empty if it has the default
     */
    record Item(Entry entry, List<Grant> accessList) {

        /** Copies the list. */
        public Item {
            accessList = List.copyOf(accessList);
        }

        @Override
        public String toString() {
            return Printable.printable("Item[" + entry.key() + "]");
        }
    }

    /**
     * One line of an access list, as ZooKeeper defines it.
     *
     * @param permissions ZooKeeper's bits for read, write, create, delete and admin
     * @param identity the identity within the scheme; may contain the hash of a password
     */
    record Grant(int permissions, String scheme, String identity) {

        @Override
        public String toString() {
            return Printable.printable(scheme + ":" + permissions);
        }
    }

    /**
     * Some entries. A parent comes before its children. Children that one commit created are in the order of their
     * keys.
     *
     * @param corrections in the last page, the final state of the keys that changed during the export; empty for a key
     *     that no longer exists
     * @param omitted the number of nodes of other programs that were left out because their names are no keys
     */
    record Page(List<Item> items, Map<Key, Optional<Item>> corrections, long omitted, boolean isLast) {

        /** Copies the collections. */
        public Page {
            items = List.copyOf(items);
            corrections = Collections.unmodifiableMap(new TreeMap<>(corrections));
        }

        @Override
        public String toString() {
            return "Page[" + items.size() + " items, " + corrections.size() + " corrections]";
        }
    }
}
