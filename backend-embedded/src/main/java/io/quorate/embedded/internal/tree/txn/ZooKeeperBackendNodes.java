package io.quorate.embedded.internal.tree.txn;

import java.util.regex.Pattern;

/** Recognizes the nodes that Quorate's {@code zookeeper://} clients need for their sessions and for each write. */
public final class ZooKeeperBackendNodes {

    private static final Pattern PATH_END =
            Pattern.compile("/quorate(/sessions(/[0-9a-f]{16}-[0-9]+)?|/incarnations(/[0-9a-f]{2})?)?$");

    private ZooKeeperBackendNodes() {}

    /** Returns whether a path is that of such a node. */
    public static boolean contains(String path) {
        return PATH_END.matcher(path).find();
    }
}
