package io.quorate.embedded.internal.tree;

import io.quorate.embedded.internal.tree.txn.AccessList;
import java.util.Optional;

/**
 * A node as it was right after one change of a transaction. The ZooKeeper port needs this for its replies and watch
 * events, because a later change of the same transaction may alter the node again.
 *
 * @param stat its metadata; empty if it was deleted
 * @param access its access list, or the last one of a deleted node
 * @param parentAccess the access list of its parent
 */
public record ChangedNode(Optional<Stat> stat, AccessList access, AccessList parentAccess) {

    static ChangedNode of(Znode node, boolean deleted) {
        Znode parent = node.parent;
        return new ChangedNode(
                deleted ? Optional.empty() : Optional.of(node.stat()),
                node.access,
                parent == null ? node.access : parent.access);
    }
}
