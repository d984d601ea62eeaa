package io.quorate.embedded.internal.tree.txn;

import io.quorate.Bytes;
import io.quorate.Key;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a {@link Request.Batch}, as ZooKeeper defines it.
 *
 * <p>Paths are absolute. A version is the number of updates that the node has had; {@link #ANY_VERSION} matches all.
 */
public sealed interface TreeOp {

    /** The most bytes of a path. One name may have nearly all of them. */
    int MAX_PATH_BYTES = 32 << 10;

    /** The most segments of a path. */
    int MAX_DEPTH = 2 * Key.MAX_DEPTH;

    /** The version that every node has. */
    int ANY_VERSION = -1;

    /** Returns the path of the node. */
    String path();

    /**
     * Creates a node. Its parent must exist.
     *
     * @param path the path, or what it begins with if the mode is sequential
     * @param value the value, or {@code null} for none
     * @param ttlMillis the time to live in milliseconds; 0 unless the mode has one
     */
    record Create(String path, @Nullable Bytes value, CreateMode mode, long ttlMillis, AccessList access)
            implements TreeOp {

        /** Checks that a time to live is given where there is one. */
        public Create {
            if (mode.kind() == NodeKind.TTL ? ttlMillis <= 0 : ttlMillis != 0) {
                throw new IllegalArgumentException("mode " + mode + " cannot have a time to live of " + ttlMillis);
            }
        }
    }

    /**
     * Replaces the access list of a node.
     *
     * @param version how often the access list must have been replaced, or {@link #ANY_VERSION}
     */
    record Permit(String path, AccessList access, int version) implements TreeOp {}

    /** Replaces the value of a node; {@code null} stands for none. */
    record Update(String path, @Nullable Bytes value, int version) implements TreeOp {}

    /** Deletes a node that has no children. */
    record Delete(String path, int version) implements TreeOp {}

    /** Changes nothing, and fails if the node does not exist or has another version. */
    record Check(String path, int version) implements TreeOp {}
}
