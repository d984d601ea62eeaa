package io.quorate.embedded.internal.tree;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.spi.Export;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads a subtree as it was at one index, page by page, while the member applies later transactions.
 *
 * <p>It keeps references to the nodes. A deleted node keeps its content, and the tree reports a node before it updates
 * it. Call {@link #close}, or the tree keeps reporting. Confined to the member's thread.
 */
public final class TreeExport implements AutoCloseable {

    private static final int PAGE_NODES = 2_000;
    private static final int PAGE_BYTES = 1 << 20;

    /** The parts of a node that can change. */
    private record Content(@Nullable Bytes value, long mzxid, AccessList access) {

        static Content of(Znode node) {
            byte[] data = node.data();
            return new Content(data == null ? null : Bytes.of(data), node.mzxid, node.access);
        }
    }

    private final ZnodeTree tree;
    private final long index;
    private final int prefixLength;
    private final List<Znode> nodes = new ArrayList<>();
    /** The content at the export's index of each node that was updated since. */
    private final Map<Znode, Content> beforeUpdates = new HashMap<>();

    private int position;

    /** Begins to export the nodes below a key, with keys that are relative to it. */
    public TreeExport(StateMachine state, Key namespace) {
        this.tree = state.tree;
        this.index = state.appliedIndex();
        this.prefixLength = namespace.isRoot() ? 0 : namespace.toString().length();
        Znode top = tree.find(namespace.toString());
        for (Znode child = top == null ? null : top.firstChild(); child != null; child = child.next) {
            // These two names are reserved for backends, and are not part of the namespace's data.
            if (!child.name.equals("quorate") && !child.name.equals("zookeeper")) {
                collect(child);
            }
        }
        tree.exports.add(this);
    }

    private void collect(Znode node) {
        // Skip a container without a value or access list: a restore creates it again if it has children.
        if (node.kind != NodeKind.CONTAINER || node.dataLength() > 0 || !node.access.isOpen()) {
            nodes.add(node);
        }
        for (Znode child = node.firstChild(); child != null; child = child.next) {
            collect(child);
        }
    }

    void beforeUpdate(Znode node) {
        if (node.czxid <= index) {
            beforeUpdates.computeIfAbsent(node, Content::of);
        }
    }

    /** Returns the next page. */
    public Export.Page next() {
        List<Export.Item> items = new ArrayList<>();
        long omitted = 0;
        long bytes = 0;
        int end = Math.min(nodes.size(), position + PAGE_NODES);
        while (position < end && bytes < PAGE_BYTES) {
            Znode node = nodes.get(position++);
            try {
                Export.Item item = item(Key.of(node.path().substring(prefixLength)), node);
                bytes += item.entry().optionalValue().map(Bytes::size).orElse(0);
                items.add(item);
            } catch (InvalidKeyException e) {
                // Only a ZooKeeper client can create a path that is no key. The page counts such nodes if they are
                // lasting.
                omitted += node.isEphemeral() ? 0 : 1;
            }
        }
        return new Export.Page(items, Map.of(), omitted, position == nodes.size());
    }

    private Export.Item item(Key key, Znode node) {
        Content saved = beforeUpdates.get(node);
        Content content = saved == null ? Content.of(node) : saved;
        Entry entry = new Entry(
                key,
                content.value(),
                node.czxid,
                content.mzxid(),
                node.isEphemeral() ? new SessionId(node.owner) : null,
                Instant.ofEpochMilli(node.ctime));
        List<Export.Grant> grants = content.access().isOpen()
                ? List.of()
                : content.access().grants().stream()
                        .map(grant -> new Export.Grant(
                                grant.permissions(),
                                grant.to().scheme(),
                                grant.to().name()))
                        .toList();
        return new Export.Item(entry, grants);
    }

    @Override
    public void close() {
        tree.exports.remove(this);
    }
}
