package io.quorate.embedded.internal.tree.validation;

import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.Paths;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;

/**
 * The revisions that a {@code zookeeper://} client of Quorate expects in one batch.
 *
 * <p>ZooKeeper's protocol compares versions, and a version starts again at 0 when a node is deleted and created. The
 * client therefore also writes the expected revisions to its node {@code .../quorate/sessions/<session>-0}: eight bytes
 * for each later operation of the batch that names a version. A ZooKeeper server only stores these bytes. The leader
 * compares them, so the check is exact whichever client has created the node again.
 */
final class StatedRevisions {

    private LongBuffer remaining = LongBuffer.allocate(0);

    /**
     * Takes the revisions from an update that states them, and returns the update to apply. The revisions are not
     * stored, so that they need no room in a full state.
     */
    NodeChange.Updated extractFrom(NodeChange.Updated update) {
        byte[] data = update.data();
        String path = update.path();
        if (data == null || !path.endsWith("-0") || !Paths.parent(path).endsWith("/quorate/sessions")) {
            return update;
        }
        remaining = ByteBuffer.wrap(data).asLongBuffer();
        return new NodeChange.Updated(path, new byte[0]);
    }

    /** Returns whether the node of the next operation with a version has the stated revision, if there is one. */
    boolean matchNext(PendingNode node) {
        return !remaining.hasRemaining() || remaining.get() == node.mzxid;
    }
}
