package io.quorate.spi;

import io.quorate.Entry;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.internal.Printable;
import java.util.List;

/**
 * The direct children of a key, in creation order; those that one commit created stand in the order of their keys.
 *
 * @param parent whose children these are
 * @param parentExists whether the parent exists; if it does not, there are no children. {@link Key#ROOT} always exists.
 * @param keys the children's keys
 * @param entries the children themselves, in the same order; empty if the listing was asked for {@link Content#KEYS}
 */
@ForAuthors
public record Listing(Key parent, boolean parentExists, List<Key> keys, List<Entry> entries) {

    /** Copies the lists. */
    public Listing {
        keys = List.copyOf(keys);
        entries = List.copyOf(entries);
    }

    /** How much a listing carries. */
    public enum Content {
        /** Keys only. */
        KEYS,
        /** Whole entries. */
        ENTRIES
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
