package io.quorate.embedded.tree;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The children of a node, as a list in creation order.
 *
 * <p>Children are ordered by the index that created them and, within one transaction, by name. The order therefore
 * follows from the nodes alone.
 */
final class Children {

    static final Comparator<Znode> CREATION_ORDER =
            (a, b) -> a.czxid != b.czxid ? Long.compare(a.czxid, b.czxid) : a.name.compareTo(b.name);

    int count;
    int cversion;
    int sequence;

    @Nullable
    Znode first;

    @Nullable
    Znode last;

    /** Adds a node that no other child is newer than, except those of the same transaction. */
    void add(Znode node) {
        Znode before = last;
        while (before != null && before.czxid == node.czxid && CREATION_ORDER.compare(node, before) < 0) {
            before = before.previous;
        }
        insert(node, before);
    }

    /** Adds a node at the end, regardless of its age. The caller sorts the children afterwards. */
    void append(Znode node) {
        insert(node, last);
    }

    private void insert(Znode node, @Nullable Znode before) {
        link(node, before);
        count++;
    }

    void remove(Znode node) {
        Znode before = node.previous;
        Znode after = node.next;
        if (before == null) {
            first = after;
        } else {
            before.next = after;
        }
        if (after == null) {
            last = before;
        } else {
            after.previous = before;
        }
        count--;
    }

    /** Restores creation order after {@link #append}. */
    void sort() {
        List<Znode> nodes = new ArrayList<>(count);
        for (Znode node = first; node != null; node = node.next) {
            nodes.add(node);
        }
        nodes.sort(CREATION_ORDER);
        first = null;
        last = null;
        for (Znode node : nodes) {
            link(node, last);
        }
    }

    private void link(Znode node, @Nullable Znode before) {
        Znode after = before == null ? first : before.next;
        node.previous = before;
        node.next = after;
        if (before == null) {
            first = node;
        } else {
            before.next = node;
        }
        if (after == null) {
            last = node;
        } else {
            after.previous = node;
        }
    }
}
