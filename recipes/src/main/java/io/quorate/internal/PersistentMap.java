package io.quorate.internal;

import static java.util.Objects.checkIndex;
import static java.util.Objects.requireNonNull;

import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.SortedMap;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map whose changed copies share most of their nodes with it. A watcher can thus publish a new
 * state for each change in logarithmic time.
 *
 * <p>The nodes form a weight-balanced tree, with the parameters of Hirai and Yamamoto. Each node knows its size, so an
 * entry can be found by its index, and a part of the map is a range of indexes.
 */
@SuppressWarnings("JdkObsolete") // The API of the watchers has a SortedMap.
public final class PersistentMap<K extends Comparable<K>, V> extends AbstractMap<K, V> implements SortedMap<K, V> {

    private final @Nullable Node<K, V> root;
    private final int from;
    private final int to;

    private PersistentMap(@Nullable Node<K, V> root, int from, int to) {
        this.root = root;
        this.from = from;
        this.to = to;
    }

    /** Returns an empty map. */
    public static <K extends Comparable<K>, V> PersistentMap<K, V> empty() {
        return new PersistentMap<>(null, 0, 0);
    }

    /** Returns an immutable copy of a list, or the list itself if it is the {@link #values()} of such a map. */
    public static <T> List<T> copyOf(List<T> list) {
        return list instanceof Values<?> ? list : List.copyOf(list);
    }

    /** Returns a copy that maps the key to the value. Not for a part of a map, such as a {@link #subMap}. */
    public PersistentMap<K, V> with(K key, V value) {
        Node<K, V> next = with(root, Map.entry(key, value));
        return new PersistentMap<>(next, 0, next.size);
    }

    /** Returns a copy without the key. Not for a part of a map. */
    public PersistentMap<K, V> without(K key) {
        Node<K, V> next = without(root, key);
        return new PersistentMap<>(next, 0, sizeOf(next));
    }

    @Override
    public int size() {
        return to - from;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    @SuppressWarnings("unchecked") // As in TreeMap, a key of another type causes a ClassCastException.
    public @Nullable V get(Object key) {
        int index = indexOf((K) key);
        if (index == to) {
            return null;
        }
        Map.Entry<K, V> found = entryAt(root, index);
        return found.getKey().equals(key) ? found.getValue() : null;
    }

    @Override
    public @Nullable Comparator<? super K> comparator() {
        return null;
    }

    @Override
    public K firstKey() {
        return keyAt(from);
    }

    @Override
    public K lastKey() {
        return keyAt(to - 1);
    }

    @Override
    public SortedMap<K, V> subMap(K fromKey, K toKey) {
        if (fromKey.compareTo(toKey) > 0) {
            throw new IllegalArgumentException("fromKey > toKey");
        }
        return new PersistentMap<>(root, indexOf(fromKey), indexOf(toKey));
    }

    @Override
    public SortedMap<K, V> headMap(K toKey) {
        return new PersistentMap<>(root, from, indexOf(toKey));
    }

    @Override
    public SortedMap<K, V> tailMap(K fromKey) {
        return new PersistentMap<>(root, indexOf(fromKey), to);
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return new View<>(entry -> entry);
    }

    @Override
    public Set<K> keySet() {
        return new View<K>(Map.Entry::getKey) {
            @Override
            public boolean contains(Object key) {
                return containsKey(key);
            }
        };
    }

    /** Returns the values in the order of their keys. */
    @Override
    public List<V> values() {
        return new Values<>(root, from, to);
    }

    private K keyAt(int index) {
        if (isEmpty()) {
            throw new NoSuchElementException();
        }
        return entryAt(root, index).getKey();
    }

    /** Returns the index of the first key that is not smaller, or {@code to} if there is none. */
    private int indexOf(K key) {
        int smaller = 0;
        Node<K, V> node = root;
        while (node != null) {
            if (key.compareTo(node.entry.getKey()) > 0) {
                smaller += sizeOf(node.left) + 1;
                node = node.right;
            } else {
                node = node.left;
            }
        }
        return Math.max(from, Math.min(to, smaller));
    }

    private static <K, V> Map.Entry<K, V> entryAt(@Nullable Node<K, V> tree, int index) {
        Node<K, V> node = requireNonNull(tree);
        int before = sizeOf(node.left);
        if (index == before) {
            return node.entry;
        }
        return index < before ? entryAt(node.left, index) : entryAt(node.right, index - before - 1);
    }

    private Node<K, V> with(@Nullable Node<K, V> node, Map.Entry<K, V> entry) {
        if (node == null) {
            return new Node<>(null, entry, null);
        }
        int order = entry.getKey().compareTo(node.entry.getKey());
        if (order == 0) {
            return new Node<>(node.left, entry, node.right);
        }
        return order < 0
                ? balanced(with(node.left, entry), node.entry, node.right)
                : balanced(node.left, node.entry, with(node.right, entry));
    }

    private @Nullable Node<K, V> without(@Nullable Node<K, V> node, K key) {
        if (node == null) {
            return null;
        }
        int order = key.compareTo(node.entry.getKey());
        if (order != 0) {
            return order < 0
                    ? balanced(without(node.left, key), node.entry, node.right)
                    : balanced(node.left, node.entry, without(node.right, key));
        }
        if (node.right == null) {
            return node.left;
        }
        Map.Entry<K, V> successor = entryAt(node.right, 0);
        return balanced(node.left, successor, without(node.right, successor.getKey()));
    }

    /** Joins two trees that were in balance before one of them gained or lost one entry. */
    private Node<K, V> balanced(@Nullable Node<K, V> left, Map.Entry<K, V> entry, @Nullable Node<K, V> right) {
        if (right != null && weightOf(right) > 3 * weightOf(left)) {
            Node<K, V> inner = right.left;
            return inner == null || weightOf(inner) < 2 * weightOf(right.right)
                    ? new Node<>(new Node<>(left, entry, inner), right.entry, right.right)
                    : new Node<>(
                            new Node<>(left, entry, inner.left),
                            inner.entry,
                            new Node<>(inner.right, right.entry, right.right));
        }
        if (left != null && weightOf(left) > 3 * weightOf(right)) {
            Node<K, V> inner = left.right;
            return inner == null || weightOf(inner) < 2 * weightOf(left.left)
                    ? new Node<>(left.left, left.entry, new Node<>(inner, entry, right))
                    : new Node<>(
                            new Node<>(left.left, left.entry, inner.left),
                            inner.entry,
                            new Node<>(inner.right, entry, right));
        }
        return new Node<>(left, entry, right);
    }

    private static int sizeOf(@Nullable Node<?, ?> node) {
        return node == null ? 0 : node.size;
    }

    private static int weightOf(@Nullable Node<?, ?> node) {
        return sizeOf(node) + 1;
    }

    private static final class Node<K, V> {

        final @Nullable Node<K, V> left;
        final Map.Entry<K, V> entry;
        final @Nullable Node<K, V> right;
        final int size;

        Node(@Nullable Node<K, V> left, Map.Entry<K, V> entry, @Nullable Node<K, V> right) {
            this.left = left;
            this.entry = entry;
            this.right = right;
            this.size = sizeOf(left) + 1 + sizeOf(right);
        }
    }

    /** The entries or the keys, in order. */
    private class View<T> extends AbstractSet<T> {

        private final Function<Map.Entry<K, V>, T> part;

        View(Function<Map.Entry<K, V>, T> part) {
            this.part = part;
        }

        @Override
        public int size() {
            return to - from;
        }

        @Override
        public Iterator<T> iterator() {
            return IntStream.range(from, to)
                    .mapToObj(index -> part.apply(entryAt(root, index)))
                    .iterator();
        }

        @Override
        public Spliterator<T> spliterator() {
            return Spliterators.spliterator(this, Spliterator.DISTINCT | Spliterator.ORDERED);
        }
    }

    private static final class Values<V> extends AbstractList<V> {

        private final @Nullable Node<?, V> root;
        private final int from;
        private final int to;

        Values(@Nullable Node<?, V> root, int from, int to) {
            this.root = root;
            this.from = from;
            this.to = to;
        }

        @Override
        public V get(int index) {
            return entryAt(root, from + checkIndex(index, size())).getValue();
        }

        @Override
        public int size() {
            return to - from;
        }
    }
}
