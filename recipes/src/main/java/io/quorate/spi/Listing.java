package io.quorate.spi;

import io.quorate.BackendUnavailableException;
import io.quorate.Entry;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.internal.Printable;
import java.util.List;

/**
 * The direct children of a key, in creation order; those that one commit created stand in the order of their keys. A
 * listing of {@link Content#NAMES} may have any order.
 *
 * @param parent whose children these are
 * @param parentExists whether the parent exists; if it does not, there are no children. {@link Key#ROOT} always exists.
 * @param keys the children's keys
 * @param entries the children themselves, in the same order; empty unless the listing was asked for
 *     {@link Content#ENTRIES}
 */
@ForAuthors
public record Listing(Key parent, boolean parentExists, List<Key> keys, List<Entry> entries) {

    /** The number of children above which a backend may refuse a listing of {@link Content#NAMES}. */
    public static final int MAX_NAMES = 100_000;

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
        ENTRIES,
        /**
         * Keys only, in any order. A backend may treat it like {@link #KEYS}. It should fail with {@link #tooManyNames}
         * before a huge reply can cost the client its session.
         */
        NAMES
    }

    /** Returns the failure for a parent with more than {@value #MAX_NAMES} children, or more than fit into a reply. */
    public static BackendUnavailableException tooManyNames(Key parent) {
        return new BackendUnavailableException(
                BackendUnavailableException.Reason.OVERLOADED,
                parent + " has too many children for one reply, which holds at most " + MAX_NAMES
                        + " keys; spread them over several parents",
                null);
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
