package io.quorate.embedded.internal.zookeeper;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Indexes the watches of ZooKeeper clients by path and by client. {@link PortWatches} has one table for watches on
 * data, and one for watches on children. Confined to the ensemble's loop.
 *
 * <p>The clients that a change concerns are found by its path and, if there are recursive watches, by the paths above
 * it. A change visits only those watches. The clients of a path are in a linked map, because iterating a plain hash map
 * also costs time for entries that were removed.
 */
final class WatchTable {

    /** How long a watch lasts and what it covers. A client may have one of each mode on the same path. */
    enum Mode {
        /** The watch ends when it fires. */
        ONCE(1),
        /** The watch lasts until it is removed. */
        PERSISTENT(2),
        /** The watch lasts until it is removed, and covers everything below its path as well. */
        RECURSIVE(4);

        private final int bit;

        Mode(int bit) {
            this.bit = bit;
        }
    }

    /** The estimated heap of a watch without its path. */
    private static final int WATCH_BYTES = 320;

    /** For each path, its clients with the bits of their modes. */
    private final Map<String, Map<ClientConnection, Integer>> watches = new HashMap<>();

    private final Map<ClientConnection, Set<String>> paths = new HashMap<>();

    /**
     * The recursive watches again, so that a change does not visit the other watches of the nodes above it. Sorted,
     * because hashing every level of a long path takes much longer than comparing it.
     */
    private final Map<String, Set<ClientConnection>> recursive = new TreeMap<>();

    /**
     * Adds a watch. Its memory is charged to the client, which may lose its connection if the port's budget is
     * exceeded. A client that has ended gets no watch.
     */
    void add(String path, ClientConnection client, Mode mode) {
        if (client.hasEnded()) {
            return;
        }
        watches.computeIfAbsent(path, unused -> new LinkedHashMap<>(2)).merge(client, mode.bit, (a, b) -> a | b);
        if (mode == Mode.RECURSIVE) {
            recursive.computeIfAbsent(path, unused -> new LinkedHashSet<>(2)).add(client);
        }
        // Use a tree: a hash table never shrinks, and would keep memory that the budget no longer counts.
        if (paths.computeIfAbsent(client, unused -> new TreeSet<>()).add(path)) {
            client.hold(heapBytes(path));
        }
    }

    private static long heapBytes(String path) {
        return WATCH_BYTES + 2L * path.length();
    }

    boolean contains(String path, ClientConnection client) {
        return modes(path, client) != 0;
    }

    boolean contains(String path, ClientConnection client, Mode mode) {
        return (modes(path, client) & mode.bit) != 0;
    }

    private int modes(String path, ClientConnection client) {
        return watches.getOrDefault(path, Map.of()).getOrDefault(client, 0);
    }

    /** Removes the watch of one mode, and returns whether there was one. */
    boolean remove(String path, ClientConnection client, Mode mode) {
        if (!contains(path, client, mode)) {
            return false;
        }
        keep(path, client, modes(path, client) & ~mode.bit);
        return true;
    }

    /** Removes the watches of all modes, and returns whether there were any. */
    boolean remove(String path, ClientConnection client) {
        if (!contains(path, client)) {
            return false;
        }
        keep(path, client, 0);
        return true;
    }

    /** Leaves a client, which has a watch on the path, some modes or none. */
    private void keep(String path, ClientConnection client, int modes) {
        Map<ClientConnection, Integer> here = watches.getOrDefault(path, Map.of());
        Set<ClientConnection> below = (modes & Mode.RECURSIVE.bit) == 0 ? recursive.get(path) : null;
        if (below != null && below.remove(client) && below.isEmpty()) {
            recursive.remove(path);
        }
        if (modes != 0) {
            here.put(client, modes);
            return;
        }
        here.remove(client);
        client.release(heapBytes(path));
        if (here.isEmpty()) {
            watches.remove(path);
        }
        Set<String> own = paths.getOrDefault(client, Set.of());
        if (own.remove(path) && own.isEmpty()) {
            paths.remove(client);
        }
    }

    /** Removes all watches of a client. */
    void removeAll(ClientConnection client) {
        List.copyOf(paths.getOrDefault(client, Set.of())).forEach(path -> keep(path, client, 0));
    }

    Set<String> paths() {
        return Collections.unmodifiableSet(watches.keySet());
    }

    Set<ClientConnection> clients(String path) {
        return Collections.unmodifiableSet(watches.getOrDefault(path, Map.of()).keySet());
    }

    Set<ClientConnection> clients() {
        return Collections.unmodifiableSet(paths.keySet());
    }

    /** Returns how many pairs of a path and a client there are. */
    int size() {
        int size = 0;
        for (Set<String> own : paths.values()) {
            size += own.size();
        }
        return size;
    }

    /**
     * Returns the clients that learn of a change at a path, and ends those of their watches that fire once.
     *
     * @param visited gets the client of each watch that the search visits; must not change the table
     */
    Set<ClientConnection> fire(String path, Consumer<ClientConnection> visited) {
        return fire(path, visited, client -> true);
    }

    /** Does the same for some clients only. The others keep their watches on the path. */
    Set<ClientConnection> fire(String path, Consumer<ClientConnection> visited, Predicate<ClientConnection> included) {
        Set<ClientConnection> concerned = new LinkedHashSet<>(clients(path));
        concerned.forEach(visited);
        concerned.removeIf(included.negate());
        for (ClientConnection client : concerned) {
            keep(path, client, modes(path, client) & ~Mode.ONCE.bit);
        }
        int slash = !recursive.isEmpty() && path.length() > 1 ? path.lastIndexOf('/') : -1;
        for (; slash >= 0; slash = path.lastIndexOf('/', slash - 1)) {
            Set<ClientConnection> above = recursive.getOrDefault(slash == 0 ? "/" : path.substring(0, slash), Set.of());
            above.forEach(visited);
            concerned.addAll(above);
        }
        return concerned;
    }
}
