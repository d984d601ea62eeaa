package io.quorate.embedded.internal.tree;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Paths;
import io.quorate.embedded.internal.zab.MembershipState;
import io.quorate.spi.Generation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Turns the state of a member that survived the loss of its quorum into the first state of a new cluster, at a much
 * larger index and without sessions. Use it once, on one thread.
 *
 * <p>A namespace that was restored from a backup has a {@link Generation}, whose offset clients add to each index, so
 * that fencing tokens keep rising. The new index already ensures that. So this class adds each offset to the indexes of
 * the namespace's nodes, and sets it to 0. Clients see the same revisions as before.
 */
public final class RecoveredClusterState {

    private final StateMachine state;
    private final ZnodeTree tree;
    /** The generation of each restored namespace, by the root node of that namespace. */
    private final Map<Znode, Generation> generations = new HashMap<>();

    private long lastChangeMillis;

    /** Examines a state, which {@link #continueAt} destroys. */
    public RecoveredClusterState(StateMachine state) {
        this.state = state;
        this.tree = state.tree;
        for (Znode node = tree.root; node != null; node = ZnodeTree.following(node, true)) {
            lastChangeMillis = Math.max(lastChangeMillis, node.mtime);
            byte[] value = node.name.equals(Generation.KEY.name()) ? node.data() : null;
            Optional<Generation> generation = value == null ? Optional.empty() : Generation.parse(Bytes.of(value));
            if (generation.isPresent()) {
                generations.put(requireNonNull(node.parent), generation.get());
            }
        }
    }

    /** Returns the largest revision that a client has seen in this state. */
    public long highestRevision() {
        return state.appliedIndex()
                + generations.values().stream()
                        .mapToLong(Generation::offset)
                        .max()
                        .orElse(0);
    }

    /** Returns the time of the last change that the nodes show, in milliseconds of a leader's clock; 0 if none. */
    public long lastChangeMillis() {
        return lastChangeMillis;
    }

    /**
     * Returns the new state.
     *
     * @param index larger than {@link #highestRevision}
     */
    public StateMachine continueAt(long index, long nowMillis, MembershipState membership, Op.Create auditRecord) {
        long last = state.appliedIndex();
        for (SessionRecord session : state.sessions.all()) {
            session.ephemerals.forEach(node -> tree.delete(last, node.path()));
        }
        generations.forEach((namespace, old) -> {
            Generation plain = new Generation(old.state(), 0, old.start(), old.source(), old.location());
            String path = (namespace == tree.root ? "" : namespace.path()) + Generation.KEY;
            if (tree.find(path) != null) {
                tree.update(
                        last,
                        nowMillis,
                        new NodeChange.Updated(path, plain.format().toByteArray()));
            }
        });
        shift(tree.root, 0);
        // Touch the root. A later recovery adds the time since the last change, and must count from this one.
        tree.update(index, nowMillis, new NodeChange.Updated(Paths.ROOT, tree.root.data()));
        create(auditRecord.key(), auditRecord.value(), index, nowMillis);
        StateMachine continued = new StateMachine(index, tree, new SessionTable(), membership);
        continued.checkInvariants();
        return continued;
    }

    /** Lists the children of a node, without those whose names only a ZooKeeper client can use. */
    public static List<Key> children(StateMachine state, Key parent) {
        List<Key> keys = new ArrayList<>();
        Znode node = state.tree.find(parent.toString());
        for (Znode child = node == null ? null : node.firstChild(); child != null; child = child.next) {
            try {
                keys.add(parent.child(child.name));
            } catch (InvalidKeyException e) {
                // Another program has created this node.
            }
        }
        return keys;
    }

    /** Creates a missing node with its parents. */
    private void create(Key key, @Nullable Bytes value, long index, long nowMillis) {
        if (tree.find(key.toString()) == null) {
            create(key.parent().orElseThrow(), null, index, nowMillis);
            byte[] data = value == null ? null : value.toByteArray();
            tree.create(
                    index, nowMillis, new NodeChange.Created(key.toString(), data, NodeKind.PERSISTENT, 0, true), 0);
        }
    }

    /**
     * Adds the offsets to the indexes in a subtree. {@code offset} applies to the node itself. The offset of a
     * namespace applies only below its root node, and the largest one counts if namespaces are nested.
     */
    private void shift(Znode node, long offset) {
        long below = Math.max(
                offset, generations.getOrDefault(node, Generation.FIRST).offset());
        if (below > 0) {
            tree.shift(node, offset, below);
        }
        for (Znode child = node.firstChild(); child != null; child = child.next) {
            shift(child, below);
        }
    }
}
