package io.quorate.spi.kit;

import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.internal.Printable;

/**
 * The entries that a read or a watch covers. The key itself always belongs to the range.
 *
 * @param key an absolute key, which need not exist
 * @param depth how far the range reaches below the key
 */
@ForAuthors
public record KeyRange(Key key, Depth depth) {

    /** How far a range reaches below its key. */
    public enum Depth {
        /** The key alone. */
        ENTRY,
        /** The key and its direct children. */
        CHILDREN,
        /** The key and all entries below it. */
        SUBTREE
    }

    /** Returns whether an absolute key lies in this range. */
    public boolean contains(Key other) {
        return switch (depth) {
            case ENTRY -> other.equals(key);
            case CHILDREN -> other.equals(key) || other.isChildOf(key);
            case SUBTREE -> other.startsWith(key);
        };
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
