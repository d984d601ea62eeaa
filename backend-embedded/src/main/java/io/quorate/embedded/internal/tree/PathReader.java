package io.quorate.embedded.internal.tree;

import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads a state by path, as ZooKeeper's clients do: the root is a node like any other, and every name is visible.
 *
 * <p>Confined to the member's thread.
 */
public record PathReader(StateMachine state) {

    private @Nullable Znode find(String path) {
        // The tree takes well-formed paths only, and clients send what they like.
        boolean walkable = path.equals(Paths.ROOT) || (path.startsWith("/") && !path.endsWith("/"));
        return walkable ? state.tree.find(path) : null;
    }

    /** Returns the metadata of a node, or empty if it does not exist. */
    public Optional<Stat> stat(String path) {
        return Optional.ofNullable(find(path)).map(Znode::stat);
    }

    /** Returns a copy of the value of a node; {@code null} if it has none or does not exist. */
    public byte @Nullable [] data(String path) {
        Znode node = find(path);
        return node == null || node.array == null ? null : Arrays.copyOf(node.array, node.dataLength());
    }

    /** Returns the access list of a node; an open one if the node does not exist. */
    public AccessList access(String path) {
        Znode node = find(path);
        return node == null ? AccessList.OPEN : node.access;
    }

    /** Returns the names of a node's children, in creation order; none if it does not exist. */
    public List<String> children(String path) {
        Znode node = find(path);
        List<String> names = new ArrayList<>(node == null ? 0 : node.childCount());
        for (Znode child = node == null ? null : node.firstChild(); child != null; child = child.next) {
            names.add(child.name);
        }
        return names;
    }

    /** Returns how many nodes are below a node. */
    public int descendants(String path) {
        Znode top = find(path);
        Znode end = top == null ? null : ZnodeTree.following(top, false);
        int nodes = 0;
        Znode node = top == null ? null : ZnodeTree.following(top, true);
        for (; node != null && node != end; node = ZnodeTree.following(node, true)) {
            nodes++;
        }
        return nodes;
    }

    /** Returns the paths of the nodes that a session owns; none if it is not open. */
    public List<String> ephemerals(long session) {
        SessionRecord owner = state.sessions.find(session);
        List<String> paths = new ArrayList<>();
        if (owner != null) {
            owner.ephemerals.forEach(node -> paths.add(node.path()));
        }
        return paths;
    }
}
