package io.quorate.embedded.tree;

import io.quorate.embedded.tree.txn.AccessList;
import java.util.Optional;

/**
 * A node just behind a change, which later ones of the same transaction may have followed.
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
