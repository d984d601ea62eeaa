package io.quorate.embedded.internal.tree;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The children of a node, as a doubly linked list in creation order. The links are fields of the nodes.
 *
 * <p>Children are ordered by the log index that created them ({@code czxid}) and, within one transaction, by name. The
 * order therefore follows from the nodes alone, and is equal on all members. Confined to the member's thread.
 */
final class Children {

    static final Comparator<Znode> CREATION_ORDER =
            (a, b) -> a.czxid != b.czxid ? Long.compare(a.czxid, b.czxid) : a.name.compareTo(b.name);

    int count;
    // ZnodeTree maintains these: the count of creations and deletions, and the number of the next sequential child.
    int cversion;
    int sequence;

    @Nullable
    Znode first;

    @Nullable
    Znode last;

    /**
     * Adds a node that no other child is newer than, except those of the same transaction. It only appends, because
     * searching for each place would take quadratic time in a large transaction.
     *
     * @return whether it is in order; if not, the caller {@linkplain #sortFrom sorts} the new children when the
     *     transaction ends
     */
    boolean add(Znode node) {
        Znode before = last;
        append(node);
        return before == null || CREATION_ORDER.compare(before, node) < 0;
    }

    /** Adds a node at the end, regardless of its age. The caller sorts the children afterwards. */
    void append(Znode node) {
        link(node);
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
        sortFrom(Long.MIN_VALUE);
    }

    /** Restores the order of the last children, which were created at an index or later. */
    void sortFrom(long index) {
        List<Znode> nodes = new ArrayList<>();
        for (; last != null && last.czxid >= index; last = last.previous) {
            nodes.add(last);
        }
        nodes.sort(CREATION_ORDER);
        for (Znode node : nodes) {
            link(node);
        }
    }

    private void link(Znode node) {
        node.previous = last;
        node.next = null;
        if (last == null) {
            first = node;
        } else {
            last.next = node;
        }
        last = node;
    }
}
