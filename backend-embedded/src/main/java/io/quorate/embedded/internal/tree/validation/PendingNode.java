package io.quorate.embedded.internal.tree.validation;

import io.quorate.embedded.internal.tree.Stat;
import io.quorate.embedded.internal.tree.Znode;
import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.NodeKind;

/**
 * The pending state of a node, as far as the leader needs it to judge the next request.
 *
 * <p>Only the {@link Draft} that creates it changes it. Later drafts change a copy.
 */
final class PendingNode {

    /** The proposal that changed it last; 0 if it is unchanged. */
    final long index;

    final NodeKind kind;

    /** The session that owns it, or 0. */
    final long owner;

    /** Whether the node exists; if not, the other fields mean nothing. */
    boolean exists = true;

    long mzxid;
    int version;
    int children;

    /** The next number of its sequence counter. */
    int sequence;

    int sizeInBytes;

    /** The number of changes of its access list. */
    int aversion;

    AccessList access;

    /** Creates a node that a proposal creates. */
    PendingNode(long index, NodeKind kind, long owner, int sizeInBytes, AccessList access) {
        this.index = index;
        this.kind = kind;
        this.owner = owner;
        this.mzxid = index;
        this.sizeInBytes = sizeInBytes;
        this.access = access;
    }

    /** Creates a copy of an applied node. */
    PendingNode(Znode node, Stat stat) {
        this(0, stat.kind(), stat.ephemeralOwner(), node.sizeInBytes(), node.access());
        mzxid = stat.mzxid();
        version = stat.version();
        children = stat.children();
        sequence = stat.sequence();
        aversion = stat.aversion();
    }

    /** Creates a copy that a proposal changes. */
    PendingNode(long index, PendingNode before) {
        this(index, before.kind, before.owner, before.sizeInBytes, before.access);
        mzxid = before.mzxid;
        version = before.version;
        children = before.children;
        sequence = before.sequence;
        aversion = before.aversion;
    }
}
