package io.quorate.embedded.internal.zookeeper;

import io.quorate.spi.Generation;
import java.util.Set;
import java.util.TreeSet;

/**
 * The part of the tree that a client of the ZooKeeper port may use. The port answers for any other path as if an access
 * list denied it, whether or not the node exists.
 *
 * @param tops the paths of children of the root, or the root itself for the whole tree
 */
record Subtrees(Set<String> tops) {

    static final Subtrees ALL = new Subtrees(Set.of("/"));

    /** Copies the set. */
    Subtrees {
        tops = Set.copyOf(tops);
    }

    boolean isAll() {
        return tops.contains("/");
    }

    /** Returns whether the client may create, change and delete a node. */
    boolean contains(String path) {
        if (isAll()) {
            return true;
        }
        int slash = path.indexOf('/', 1);
        return tops.contains(slash < 0 ? path : path.substring(0, slash));
    }

    /**
     * Returns whether the client may learn of a node. Every client knows the root, the entry that marks a restore, and
     * ZooKeeper's own nodes.
     */
    boolean shows(String path) {
        return contains(path)
                || path.equals("/")
                || NodePath.isZooKeepers(path)
                || path.equals(Generation.KEY.toString());
    }

    @Override
    public String toString() {
        return new TreeSet<>(tops).toString();
    }
}
