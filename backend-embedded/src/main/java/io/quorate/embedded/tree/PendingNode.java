package io.quorate.embedded.tree;

/**
 * The pending state of a node, as far as the leader needs it to judge the next request.
 *
 * <p>Only the {@link Draft} that creates it changes it. Later drafts change a copy.
 */
final class PendingNode {

    /** The proposal that changed it last; 0 if it is unchanged. */
    final long index;

    final NodeKind kind;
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
    PendingNode(Znode node) {
        this(0, node.kind, node.owner, node.sizeInBytes(), node.access);
        mzxid = node.mzxid;
        version = node.version;
        children = node.childCount();
        sequence = node.children == null ? 0 : node.children.sequence;
        aversion = node.aversion;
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

    /** Returns the version after an update. It is never −1, which stands for any version in a request. */
    static int nextVersion(int version) {
        return version == -2 ? 0 : version + 1;
    }
}
