package io.quorate.remote.internal.request;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.SessionId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Maps a session's keys to the paths of ZooKeeper's nodes, by prefixing the namespaces, and back. Immutable. */
public final class PathMapping {

    /** The value of the high byte of {@code ephemeralOwner} by which ZooKeeper marks nodes with a time to live. */
    private static final int TTL_MARK = 0xff;

    private final String root;
    private final String privateRoot;

    /**
     * Creates the mapping.
     *
     * @param backend the namespace of the backend, below which the adapter's own nodes lie
     * @param session the namespace of the session, relative to that
     */
    public PathMapping(Key backend, Key session) {
        String base = backend.isRoot() ? "" : backend.toString();
        root = session.isRoot() ? base : base + session;
        privateRoot = base + "/quorate";
    }

    /** Returns the node below which the adapter keeps its own nodes. */
    public String privateRoot() {
        return privateRoot;
    }

    /** Returns the key of the session's namespace from the root of the tree. */
    public Key location() {
        return Key.of(path(Key.ROOT));
    }

    /** Returns whether ZooKeeper or the adapter keeps a node for itself. */
    public boolean isReserved(String path) {
        return path.equals(privateRoot) || path.equals(root + "/quorate") || path.equals(root + "/zookeeper");
    }

    /** Returns the path of a key. */
    public String path(Key key) {
        if (key.isRoot()) {
            return root.isEmpty() ? "/" : root;
        }
        return root + key;
    }

    /** Returns the path of a child. */
    public static String child(String parent, String name) {
        return parent.equals("/") ? "/" + name : parent + "/" + name;
    }

    /** Returns the path above, or null for the root. */
    static @Nullable String parent(String path) {
        int slash = path.lastIndexOf('/');
        if (path.length() == 1) {
            return null;
        }
        return slash == 0 ? "/" : path.substring(0, slash);
    }

    /** Returns the paths above, from the top down, without the root. */
    public static List<String> ancestors(String path) {
        List<String> result = new ArrayList<>();
        for (int slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
            result.add(path.substring(0, slash));
        }
        return result;
    }

    public static boolean isAtOrBelow(String path, String prefix) {
        return prefix.equals("/")
                || (path.startsWith(prefix)
                        && (path.length() == prefix.length() || path.charAt(prefix.length()) == '/'));
    }

    /**
     * Returns the key of a path. Empty if there is none: for the session's root, for the nodes that ZooKeeper and the
     * adapter keep for themselves, and for names that the grammar of keys does not allow.
     */
    public Optional<Key> key(String path) {
        if (!path.startsWith(root) || path.length() <= root.length() + 1 || path.charAt(root.length()) != '/') {
            return Optional.empty();
        }
        if (isAtOrBelow(path, privateRoot)) {
            return Optional.empty();
        }
        try {
            return Optional.of(Key.of(path.substring(root.length())));
        } catch (InvalidKeyException foreign) {
            return Optional.empty();
        }
    }

    /** Returns the key of a child; empty if it has none. */
    public Optional<Key> childKey(Key parent, String name) {
        return key(child(path(parent), name));
    }

    public static Entry entry(Key key, byte @Nullable [] data, Stat stat) {
        return new Entry(
                key,
                data == null ? null : Bytes.of(data),
                stat.getCzxid(),
                Math.max(stat.getCzxid(), stat.getMzxid()),
                owner(stat.getEphemeralOwner()),
                Instant.ofEpochMilli(stat.getCtime()));
    }

    /** Returns the owner of a node. ZooKeeper also uses this field to mark containers and nodes with a time to live. */
    private static @Nullable SessionId owner(long ephemeralOwner) {
        boolean special = ephemeralOwner == 0 || ephemeralOwner == Long.MIN_VALUE || ephemeralOwner >>> 56 == TTL_MARK;
        return special ? null : new SessionId(ephemeralOwner);
    }
}
