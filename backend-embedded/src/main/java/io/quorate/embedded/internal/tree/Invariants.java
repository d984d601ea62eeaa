package io.quorate.embedded.internal.tree;

import static io.quorate.internal.Printable.printable;

import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Paths;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks the invariants of a state from scratch. An instance serves one {@link #check}, on the state's thread.
 * {@code czxid}, {@code mzxid} and {@code pzxid} are the log indexes of a node's creation, its last update, and the
 * last change of its children.
 *
 * <ol>
 *   <li>Each child is found by its path, is linked to its parent and follows the previous one in creation order. Their
 *       number is the parent's count.
 *   <li>{@code czxid <= mzxid} and {@code czxid <= pzxid}. Neither is above the applied index, and {@code pzxid} is at
 *       least the {@code czxid} of each child.
 *   <li>An ephemeral node has no children and an open owner. Each session's set contains exactly its ephemeral nodes,
 *       and counts the bytes of their paths.
 *   <li>The numbers of nodes and bytes, the digest, and the sets of reapable nodes match the nodes and sessions.
 *   <li>A session's id is an applied index.
 * </ol>
 */
final class Invariants {

    private final StateMachine state;
    private final Map<Long, Set<Znode>> ephemerals = new HashMap<>();
    // The reapable nodes, which the leader may remove: containers that lost their last child (spent) or never had one
    // (unused), and nodes with a time to live.
    private final Set<Znode> spent = new HashSet<>();
    private final Set<Znode> unused = new HashSet<>();
    private final Set<Znode> ttl = new HashSet<>();
    private long nodes;
    private long bytes;
    private long digest;

    Invariants(StateMachine state) {
        this.state = state;
    }

    void check() {
        checkNode(state.tree.root);
        hold(nodes == state.tree.nodes, "there are " + nodes + " nodes, not " + state.tree.nodes);
        hold(nodes == state.tree.byPath.size() + 1, "the index has nodes that are not in the tree");
        hold(bytes == state.tree.bytes, "the nodes have " + bytes + " bytes, not " + state.tree.bytes);
        hold(digest == state.tree.digest(), "the digest of the nodes is out of date");
        hold(spent.equals(state.tree.spentContainers), "the set of spent containers is out of date");
        hold(unused.equals(state.tree.unusedContainers), "the set of unused containers is out of date");
        hold(ttl.equals(state.tree.ttlNodes), "the set of TTL nodes is out of date");
        checkSessions();
    }

    private void checkNode(Znode node) {
        nodes++;
        bytes += node.sizeInBytes();
        digest += Digest.node(node);
        hold(node.czxid <= node.mzxid && node.czxid <= node.pzxid, node, "an index precedes its creation");
        hold(Math.max(node.mzxid, node.pzxid) <= state.appliedIndex(), node, "an index has not been applied");
        if (node.isEphemeral()) {
            hold(node.childCount() == 0, node, "it is ephemeral and has children");
            ephemerals.computeIfAbsent(node.owner, id -> new HashSet<>()).add(node);
        }
        if (node.kind == NodeKind.TTL) {
            ttl.add(node);
        }
        if (node.isSpentContainer()) {
            spent.add(node);
        } else if (node.isUnusedContainer()) {
            unused.add(node);
        }
        checkChildren(node);
    }

    private void checkChildren(Znode node) {
        int count = 0;
        Znode previousSibling = null;
        for (Znode child = node.firstChild(); child != null; child = child.next) {
            hold(
                    child.parent == node && child.previous == previousSibling,
                    child,
                    "it is not linked to its parent and siblings");
            hold(state.tree.find(child.path()) == child, child, "it is not found by its path");
            hold(
                    previousSibling == null || Children.CREATION_ORDER.compare(previousSibling, child) < 0,
                    child,
                    "it is out of creation order");
            hold(node.pzxid >= child.czxid, child, "its parent's pzxid precedes its creation");
            checkNode(child);
            previousSibling = child;
            count++;
        }
        hold(count == node.childCount(), node, "it has another number of children than it counts");
    }

    private void checkSessions() {
        long sum = 0;
        for (SessionRecord session : state.sessions.all()) {
            String name = "session " + session.id;
            hold(session.id > 0 && session.id <= state.appliedIndex(), name + " has an id that has not been applied");
            Set<Znode> owned = ephemerals.getOrDefault(session.id, Set.of());
            hold(owned.equals(session.ephemerals), name + " does not list exactly the nodes that it owns");
            long pathBytes = owned.stream()
                    .mapToLong(node -> Paths.utf8Length(node.path()))
                    .sum();
            hold(pathBytes == session.ephemeralPathBytes, name + " miscounts the bytes of its paths");
            sum += Digest.session(session);
            ephemerals.remove(session.id);
        }
        hold(ephemerals.isEmpty(), "nodes belong to sessions that are not open: " + ephemerals.keySet());
        hold(sum == state.sessions.digest(), "the digest of the sessions is out of date");
    }

    /** Checks a condition of a node. Only a failure computes the path, because there may be a million nodes. */
    private static void hold(boolean condition, Znode node, String otherwise) {
        if (!condition) {
            throw new IllegalStateException(printable(node.path() + ": " + otherwise));
        }
    }

    private static void hold(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalStateException(otherwise);
        }
    }
}
