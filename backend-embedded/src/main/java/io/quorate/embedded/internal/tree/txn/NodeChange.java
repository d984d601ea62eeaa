package io.quorate.embedded.internal.tree.txn;

import io.quorate.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A change of one node in a {@link Txn}.
 *
 * <p>The position of a change in its transaction is its <em>ordinal</em>. Index and ordinal identify it. The members of
 * a process share the arrays, so do not modify them. Two changes with equal arrays are not equal.
 */
public sealed interface NodeChange {

    /** Returns the path of the node. */
    String path();

    /** Returns a value as changes and nodes keep it. */
    static byte @Nullable [] dataOf(@Nullable Bytes value) {
        return value == null ? null : value.toByteArray();
    }

    /**
     * The creation of a node, whose parent exists.
     *
     * @param data its value, or {@code null} for none
     * @param kind its kind; an ephemeral node belongs to the transaction's session
     * @param ttlMillis its time to live in milliseconds; 0 unless the kind is {@link NodeKind#TTL}
     * @param sequential whether it advances the parent's sequence counter; every creation does, but for those in logs
     *     of early versions
     * @param access its access list
     */
    @SuppressWarnings("ArrayRecordComponent") // Copying the many and large values would be expensive.
    record Created(
            String path, byte @Nullable [] data, NodeKind kind, long ttlMillis, boolean sequential, AccessList access)
            implements NodeChange {

        /** Checks that a node of kind {@link NodeKind#TTL} has a time to live, and no other one. */
        public Created {
            if (kind == NodeKind.TTL ? ttlMillis <= 0 : ttlMillis != 0) {
                throw new IllegalArgumentException("a node of kind " + kind + " cannot live for " + ttlMillis + " ms");
            }
        }

        /** Creates a node that is open to every client. */
        public Created(String path, byte @Nullable [] data, NodeKind kind, long ttlMillis, boolean sequential) {
            this(path, data, kind, ttlMillis, sequential, AccessList.OPEN);
        }
    }

    /** A new value of a node, or {@code null} for none. */
    @SuppressWarnings("ArrayRecordComponent")
    record Updated(String path, byte @Nullable [] data) implements NodeChange {}

    /** A new access list of a node. Its value stays as it is. */
    record Permitted(String path, AccessList access) implements NodeChange {}

    /** The deletion of a node without children. */
    record Deleted(String path) implements NodeChange {}
}
