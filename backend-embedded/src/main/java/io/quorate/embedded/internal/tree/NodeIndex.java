package io.quorate.embedded.internal.tree;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds a node by its whole path, without a walk from the root.
 *
 * <p>The table uses open addressing with linear probing, and a removal moves later entries back (Knuth, The Art of
 * Computer Programming, volume 3, section 6.4, algorithm R). It stores the hash of each path beside the node, so a
 * lookup does not load the nodes that it passes.
 *
 * <p>A client can choose many paths with the same hash. A search therefore ends after {@value #MAX_PROBES} slots, and a
 * node that finds no free one goes into a {@link HashMap}, which keeps colliding strings in a balanced tree.
 */
final class NodeIndex {

    private static final int MIN_SLOTS = 16;
    private static final int MAX_PROBES = 64;

    private final Map<String, Znode> overflow = new HashMap<>();
    private int[] hashes = new int[MIN_SLOTS];
    private @Nullable Znode[] nodes = new Znode[MIN_SLOTS];
    private int size;

    int size() {
        return size;
    }

    /** Returns the number of nodes in the table. The others are in the overflow map, and no probe passes them. */
    int tableSize() {
        return size - overflow.size();
    }

    @Nullable
    Znode find(String path) {
        int hash = path.hashCode();
        int slot = home(hash);
        for (int probe = 0; probe < MAX_PROBES; probe++, slot = next(slot)) {
            Znode node = nodes[slot];
            if (node == null) {
                break;
            }
            if (hashes[slot] == hash && node.isAt(path)) {
                return node;
            }
        }
        return overflow.get(path);
    }

    /** Loads the slot where the search for a hash begins, see {@link Prefetcher}. */
    int touch(int hash) {
        int slot = home(hash);
        return hashes[slot] + (nodes[slot] == null ? 0 : 1);
    }

    /** Returns the node that probably has a path with this hash, without loading any node. */
    @Nullable
    Znode candidate(int hash) {
        int slot = home(hash);
        for (int probe = 1; probe < MAX_PROBES && hashes[slot] != hash && nodes[slot] != null; probe++) {
            slot = next(slot);
        }
        return nodes[slot];
    }

    /** Adds a node whose path is not in the index. */
    void add(String path, Znode node) {
        if (size >= nodes.length - nodes.length / 4) {
            resize(2 * nodes.length);
        }
        put(path.hashCode(), node);
        size++;
    }

    /** Removes a node that was added with this path. */
    void remove(String path, Znode node) {
        if (overflow.remove(path) == null) {
            int slot = home(path.hashCode());
            while (nodes[slot] != node) {
                slot = next(slot);
            }
            clear(slot);
        }
        if (--size < nodes.length / 8 && nodes.length > MIN_SLOTS) {
            resize(nodes.length / 2);
        }
    }

    private void clear(int slot) {
        int hole = slot;
        for (int i = next(hole); nodes[i] != null && distance(hole, i) < MAX_PROBES; i = next(i)) {
            if (distance(home(hashes[i]), i) >= distance(hole, i)) {
                hashes[hole] = hashes[i];
                nodes[hole] = nodes[i];
                hole = i;
            }
        }
        nodes[hole] = null;
    }

    private void put(int hash, Znode node) {
        int slot = home(hash);
        for (int probe = 0; probe < MAX_PROBES; probe++, slot = next(slot)) {
            if (nodes[slot] == null) {
                hashes[slot] = hash;
                nodes[slot] = node;
                return;
            }
        }
        overflow.put(node.path(), node);
    }

    private void resize(int slots) {
        int[] oldHashes = hashes;
        @Nullable Znode[] oldNodes = nodes;
        // Allocate both arrays first, so that they still match if memory runs out.
        int[] newHashes = new int[slots];
        nodes = new Znode[slots];
        hashes = newHashes;
        for (int i = 0; i < oldNodes.length; i++) {
            Znode node = oldNodes[i];
            if (node != null) {
                put(oldHashes[i], node);
            }
        }
    }

    /** Returns the first slot of a search, by Fibonacci hashing. */
    private int home(int hash) {
        return (int) ((hash * 0x9E3779B97F4A7C15L) >>> (Long.numberOfLeadingZeros(nodes.length) + 1));
    }

    private int next(int slot) {
        return (slot + 1) & (nodes.length - 1);
    }

    private int distance(int from, int to) {
        return (to - from) & (nodes.length - 1);
    }
}
