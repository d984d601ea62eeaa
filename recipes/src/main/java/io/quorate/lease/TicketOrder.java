package io.quorate.lease;

import static io.quorate.internal.Printable.printable;

import io.quorate.internal.LabelCounts;
import io.quorate.spi.QueueEntry;
import java.util.AbstractList;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the tickets (queue entries) of one queue in their order, and shows those ahead of a ticket without copying
 * them.
 *
 * <p>The tickets form a linked ring with a <i>boundary</i>, before which their labels are counted. {@link #ahead} moves
 * the boundary to the ticket in question. Tickets are granted from the front, so it usually moves by one step. Not
 * thread-safe.
 */
final class TicketOrder extends AbstractSet<QueueEntry> {

    private static final class Node {

        /** {@code null} only at the end of the ring. */
        final @Nullable QueueEntry entry;

        /** Rises along the queue. */
        final long rank;

        Node previous = this;
        Node next = this;

        Node(@Nullable QueueEntry entry, long rank) {
            this.entry = entry;
            this.rank = rank;
        }

        QueueEntry entry() {
            return Objects.requireNonNull(entry, "entry");
        }
    }

    private final Map<QueueEntry, Node> nodes = new HashMap<>();
    private final Node end = new Node(null, Long.MAX_VALUE);
    private long nextRank;

    /** The first node that {@link #counts} and {@link #counted} leave out. */
    private Node boundary = end;

    private final Map<String, Integer> counts = new HashMap<>();
    private int counted;

    /** Creates an order of the given tickets. */
    static TicketOrder of(List<QueueEntry> tickets) {
        TicketOrder order = new TicketOrder();
        order.addAll(tickets);
        return order;
    }

    /** Appends a ticket, unless it is here already. */
    @Override
    public boolean add(QueueEntry entry) {
        Node node = new Node(entry, nextRank++);
        if (nodes.putIfAbsent(entry, node) != null) {
            return false;
        }
        node.previous = end.previous;
        node.next = end;
        end.previous.next = node;
        end.previous = node;
        if (boundary.rank == end.rank) {
            boundary = node;
        }
        return true;
    }

    @Override
    public boolean remove(@Nullable Object entry) {
        Node node = nodes.remove(entry);
        if (node == null) {
            return false;
        }
        if (node.rank < boundary.rank) {
            count(node, -1);
        } else if (node.rank == boundary.rank) {
            boundary = node.next;
        }
        node.previous.next = node.next;
        node.next.previous = node.previous;
        return true;
    }

    @Override
    public boolean contains(@Nullable Object entry) {
        return nodes.containsKey(entry);
    }

    @Override
    public int size() {
        return nodes.size();
    }

    @Override
    public Iterator<QueueEntry> iterator() {
        return new Iterator<>() {
            private Node node = end.next;

            @Override
            public boolean hasNext() {
                return node.entry != null;
            }

            @Override
            public QueueEntry next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                QueueEntry entry = node.entry();
                node = node.next;
                return entry;
            }
        };
    }

    /** Returns the last ticket, or {@code null} if there is none. */
    @Nullable
    QueueEntry last() {
        return end.previous.entry;
    }

    /** Returns a view of the tickets ahead of one. It is valid until this order changes or returns another view. */
    List<QueueEntry> ahead(QueueEntry entry) {
        Node node = nodes.get(entry);
        if (node == null) {
            throw new IllegalArgumentException(printable(entry + " is not among the known tickets"));
        }
        return before(node);
    }

    /** Returns a view of all tickets, which is valid as long as that of {@link #ahead}. */
    List<QueueEntry> all() {
        return before(end);
    }

    private List<QueueEntry> before(Node node) {
        while (boundary.rank < node.rank) {
            count(boundary, 1);
            boundary = boundary.next;
        }
        while (boundary.rank > node.rank) {
            boundary = boundary.previous;
            count(boundary, -1);
        }
        return new Prefix();
    }

    private void count(Node node, int change) {
        counted += change;
        counts.merge(node.entry().label(), change, (count, added) -> count + added == 0 ? null : count + added);
    }

    /** The tickets before the boundary. Access is fast at both ends, and next to the previous access. */
    private final class Prefix extends AbstractList<QueueEntry> implements LabelCounts {

        private Node cursor = boundary;
        private int position = counted;

        @Override
        public QueueEntry get(int index) {
            Objects.checkIndex(index, counted);
            if (index < position - index) {
                cursor = end.next;
                position = 0;
            } else if (counted - index < index - position) {
                cursor = boundary;
                position = counted;
            }
            while (position < index) {
                cursor = cursor.next;
                position++;
            }
            while (position > index) {
                cursor = cursor.previous;
                position--;
            }
            return cursor.entry();
        }

        @Override
        public int size() {
            return counted;
        }

        @Override
        public boolean contains(@Nullable Object entry) {
            Node node = nodes.get(entry);
            return node != null && node.rank < boundary.rank;
        }

        @Override
        public Map<String, Integer> labelCounts() {
            return Collections.unmodifiableMap(counts);
        }
    }
}
