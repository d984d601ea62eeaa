package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.tree.PathReader;
import io.quorate.embedded.internal.tree.Stat;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of the tree as one ZooKeeper client sees it. It adds ZooKeeper's own nodes below {@code /zookeeper},
 * which always exist and never change, and hides the children of the root that the client may not use. Confined to the
 * ensemble's loop.
 */
final class ClientTreeView {

    private static final byte[] EMPTY = new byte[0];

    private static final String CONFIG = "/zookeeper/config";

    /** ZooKeeper's own nodes, each with the names of its children. The state does not contain them. */
    static final Map<String, List<String>> PREDEFINED =
            Map.of("/zookeeper", List.of("config", "quota"), CONFIG, List.of(), "/zookeeper/quota", List.of());

    private final PathReader state;
    private final Subtrees subtrees;

    /** Creates a view in which the root has only those children that the client may know. */
    ClientTreeView(StateMachine state, Subtrees subtrees) {
        this.subtrees = subtrees;
        this.state = new PathReader(state);
    }

    Optional<Stat> stat(String path) {
        List<String> children = PREDEFINED.get(path);
        if (children != null) {
            int count = children.size();
            // These are the values of a ZooKeeper server: it reports the aversion -1 for the config node, and lowers
            // cversion by one for each predefined child.
            int aversion = path.equals(CONFIG) ? -1 : 0;
            return Optional.of(
                    new Stat(0, 0, 0, 0, 0, 0, -count, aversion, 0, 0, 0, count, count, NodeKind.PERSISTENT));
        }
        return path.equals("/") ? state.stat(path).map(this::asShown) : state.stat(path);
    }

    private Stat asShown(Stat root) {
        return withZooKeepers(
                root, subtrees.isAll() ? root.children() : shownTops().size());
    }

    /** Returns the paths of the existing children of the root that a client with a part of the tree may know. */
    private List<String> shownTops() {
        return subtrees.tops().stream()
                .filter(top -> state.stat(top).isPresent())
                .sorted()
                .toList();
    }

    /** Counts {@code /zookeeper} among the children of the root. As in ZooKeeper, that lowers the cversion by one. */
    static Stat withZooKeepers(Stat root) {
        return withZooKeepers(root, root.children());
    }

    private static Stat withZooKeepers(Stat root, int children) {
        return new Stat(
                root.czxid(),
                root.mzxid(),
                root.pzxid(),
                root.ctime(),
                root.mtime(),
                root.version(),
                root.cversion() - 1,
                root.aversion(),
                root.ephemeralOwner(),
                root.ttlMillis(),
                root.dataLength(),
                children + 1,
                root.sequence(),
                root.kind());
    }

    AccessList access(String path) {
        if (path.equals(CONFIG)) {
            return AccessList.READ_ONLY;
        }
        return PREDEFINED.containsKey(path) ? AccessList.OPEN : state.access(path);
    }

    /** Returns the value of a node that exists. */
    byte @Nullable [] data(String path) {
        if (PREDEFINED.containsKey(path)) {
            return EMPTY;
        }
        // Until its first update, the root has an empty value, as in ZooKeeper.
        boolean isNewRoot = path.equals("/")
                && state.stat(path).filter(stat -> stat.mzxid() == 0).isPresent();
        return isNewRoot ? EMPTY : state.data(path);
    }

    List<String> children(String path) {
        List<String> predefined = PREDEFINED.get(path);
        if (predefined != null) {
            return predefined;
        }
        if (!path.equals("/")) {
            return state.children(path);
        }
        List<String> children = new ArrayList<>(
                subtrees.isAll()
                        ? state.children(path)
                        : shownTops().stream().map(top -> top.substring(1)).toList());
        children.add("zookeeper");
        return children;
    }

    int descendants(String path) {
        List<String> predefined = PREDEFINED.get(path);
        if (predefined != null) {
            return predefined.size();
        }
        if (path.equals("/") && !subtrees.isAll()) {
            return PREDEFINED.size()
                    + shownTops().stream()
                            .mapToInt(top -> 1 + state.descendants(top))
                            .sum();
        }
        return state.descendants(path) + (path.equals("/") ? PREDEFINED.size() : 0);
    }

    List<String> ephemerals(long session) {
        return state.ephemerals(session);
    }
}
