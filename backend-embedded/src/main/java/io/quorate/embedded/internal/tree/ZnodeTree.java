package io.quorate.embedded.internal.tree;

import static io.quorate.internal.Printable.printable;

import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Paths;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * All nodes, with their number, size and digest.
 *
 * <p>{@link #create}, {@link #update}, {@link #permit} and {@link #delete} maintain the index and the totals, and
 * notify the current snapshot before they change a node. Call {@link #endTransaction} after a transaction that creates
 * nodes. Confined to the member's thread.
 *
 * <p>The digest is a sum of hashes, and callers ask for it about once in a thousand transactions. A changed node
 * therefore leaves the sum. It is hashed again when a caller asks, or when enough changed nodes have accumulated. Its
 * value leaves the sum only if that changes: a node of 1 MB may gain thousands of children in one transaction.
 */
final class ZnodeTree {

    /** The most nodes outside the sum. So few are still in the processor's cache when they are hashed. */
    private static final int MAX_UNSUMMED = 64;

    final Znode root = new Znode(null, "", NodeKind.PERSISTENT);

    /** All nodes except the root. */
    final NodeIndex byPath = new NodeIndex();

    private final List<Znode> unsummed = new ArrayList<>();

    /** The lists of children in which the present transaction has left its nodes out of order. */
    private final Set<Children> unsorted = new LinkedHashSet<>();

    // The nodes that the leader may remove: containers that lost their last child or never had one, and TTL nodes.
    final Set<Znode> spentContainers = new LinkedHashSet<>();
    final Set<Znode> unusedContainers = new LinkedHashSet<>();
    final Set<Znode> ttlNodes = new LinkedHashSet<>();
    /** The exports in progress. */
    final List<TreeExport> exports = new ArrayList<>();

    long nodes;
    long bytes;

    /** The snapshot that is being written, which contains each node as it was when the snapshot began. */
    @Nullable
    SnapshotWriter snapshot;

    /** The sum of all hashes except those of {@link #unsummed} nodes. */
    private long sum;

    /** Adds the changed nodes to the sum again, and returns it. */
    long digest() {
        for (Znode node : unsummed) {
            if (node.unsummed) {
                sum += Digest.metadata(node) + (node.valueUnsummed ? Digest.value(node) : 0);
                node.unsummed = false;
                node.valueUnsummed = false;
            }
        }
        unsummed.clear();
        return sum;
    }

    /** Marks a node whose hash the next digest adds to the sum. */
    private void sumLater(Znode node) {
        if (unsummed.size() == MAX_UNSUMMED) {
            digest();
        }
        unsummed.add(node);
        node.unsummed = true;
    }

    @Nullable
    Znode find(String path) {
        return Paths.isRoot(path) ? root : byPath.find(path);
    }

    /** Creates a node. The owner is a session or a time to live, depending on the kind. */
    Znode create(long index, long timeMillis, NodeChange.Created change, long owner) {
        String path = change.path();
        Znode parent = find(Paths.parent(path));
        if (parent == null) {
            throw diverged(path, "has no parent");
        }
        if (find(path) != null) {
            throw diverged(path, "exists");
        }
        Znode node = new Znode(parent, Paths.name(path), change.kind());
        node.setData(change.data());
        node.czxid = index;
        node.mzxid = index;
        node.pzxid = index;
        node.ctime = timeMillis;
        node.mtime = timeMillis;
        node.owner = owner;
        node.access = change.access();
        beforeChange(parent);
        Children siblings = parent.childrenForChange();
        if (!siblings.add(node)) {
            unsorted.add(siblings);
        }
        siblings.cversion++;
        if (change.sequential()) {
            siblings.sequence++;
        }
        parent.pzxid = index;
        if (parent.kind == NodeKind.CONTAINER) {
            spentContainers.remove(parent);
            unusedContainers.remove(parent);
        }
        byPath.add(path, node);
        add(node);
        node.shareAccess();
        return node;
    }

    /** Restores the order of children after the last change of a transaction. */
    void endTransaction(long index) {
        if (!unsorted.isEmpty()) {
            unsorted.forEach(children -> children.sortFrom(index));
            unsorted.clear();
        }
    }

    /** Replaces the value of a node and returns the node. */
    Znode update(long index, long timeMillis, NodeChange.Updated change) {
        Znode node = get(change.path());
        beforeUpdate(node);
        subtractValue(node);
        bytes -= node.dataLength();
        node.setData(change.data());
        bytes += node.dataLength();
        node.mzxid = index;
        node.mtime = timeMillis;
        node.version = Znode.nextVersion(node.version);
        return node;
    }

    /** Replaces the access list of a node and returns the node. */
    Znode permit(NodeChange.Permitted change) {
        Znode node = get(change.path());
        beforeUpdate(node);
        bytes -= node.sizeInBytes();
        node.access = change.access();
        node.aversion = Znode.nextVersion(node.aversion);
        bytes += node.sizeInBytes();
        node.shareAccess();
        return node;
    }

    /** Deletes a node and returns it. */
    Znode delete(long index, String path) {
        Znode node = get(path);
        Znode parent = node.parent;
        if (parent == null || node.childCount() > 0) {
            throw diverged(path, "cannot be deleted");
        }
        if (snapshot != null) {
            snapshot.beforeDelete(node);
        }
        if (!node.unsummed) {
            sum -= Digest.metadata(node);
        }
        subtractValue(node);
        node.unsummed = false;
        beforeChange(parent);
        Children siblings = parent.childrenForChange();
        byPath.remove(path, node);
        siblings.remove(node);
        siblings.cversion++;
        parent.pzxid = index;
        nodes--;
        bytes -= node.sizeInBytes();
        if (node.kind != NodeKind.EPHEMERAL) {
            spentContainers.remove(node);
            unusedContainers.remove(node);
            ttlNodes.remove(node);
        }
        if (parent.isSpentContainer()) {
            spentContainers.add(parent);
        }
        return node;
    }

    /** Adds a linked node to the totals. */
    void add(Znode node) {
        nodes++;
        bytes += node.sizeInBytes();
        sumLater(node);
        node.valueUnsummed = true;
        if (node.kind == NodeKind.TTL) {
            ttlNodes.add(node);
        } else if (node.isSpentContainer()) {
            spentContainers.add(node);
        } else if (node.isUnusedContainer()) {
            unusedContainers.add(node);
        }
    }

    /** Returns the next node in pre-order. If {@code withChildren} is false, it skips the node's subtree. */
    static @Nullable Znode following(Znode node, boolean withChildren) {
        Znode child = withChildren ? node.firstChild() : null;
        if (child != null) {
            return child;
        }
        for (Znode above = node; above != null; above = above.parent) {
            if (above.next != null) {
                return above.next;
            }
        }
        return null;
    }

    /** Raises the indexes of a node's own changes, and that of the last change of its children. */
    void shift(Znode node, long own, long children) {
        beforeChange(node);
        node.czxid += own;
        node.mzxid += own;
        node.pzxid += children;
    }

    private void beforeUpdate(Znode node) {
        for (int i = 0; i < exports.size(); i++) {
            exports.get(i).beforeUpdate(node);
        }
        beforeChange(node);
    }

    private Znode get(String path) {
        Znode node = find(path);
        if (node == null) {
            throw diverged(path, "does not exist");
        }
        return node;
    }

    /** Lets a running snapshot save the node, and takes the node's metadata out of the sum. */
    private void beforeChange(Znode node) {
        if (snapshot != null) {
            snapshot.beforeChange(node);
        }
        if (!node.unsummed) {
            sum -= Digest.metadata(node);
            sumLater(node);
        }
    }

    private void subtractValue(Znode node) {
        if (!node.valueUnsummed) {
            sum -= Digest.value(node);
            node.valueUnsummed = true;
        }
    }

    private static IllegalStateException diverged(String path, String what) {
        return new IllegalStateException(
                printable(path + " " + what + ": this member's state has diverged and it must halt"));
    }
}
