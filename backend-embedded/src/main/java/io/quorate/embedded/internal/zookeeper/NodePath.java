package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.tree.txn.TreeOp;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Checks the paths in the requests of ZooKeeper clients: their grammar, length and depth. */
final class NodePath {

    /** The node that ZooKeeper keeps its own nodes below. */
    static final String ZOOKEEPER = "/zookeeper";

    private NodePath() {}

    /** Returns whether a path keeps ZooKeeper's grammar and the limits of its length and depth. */
    static boolean isValid(String path) {
        if (path.equals("/")) {
            return true;
        }
        if (!path.startsWith("/") || path.getBytes(StandardCharsets.UTF_8).length > TreeOp.MAX_PATH_BYTES) {
            return false;
        }
        int depth = 0;
        for (int start = 1; start <= path.length(); depth++) {
            int slash = path.indexOf('/', start);
            int end = slash < 0 ? path.length() : slash;
            if (!isSegment(path.substring(start, end))) {
                return false;
            }
            start = end + 1;
        }
        return depth <= TreeOp.MAX_DEPTH;
    }

    /** Returns the limit that a path exceeds, or {@code null}. */
    static LimitLog.@Nullable Reached exceededBy(String path) {
        if (path.getBytes(StandardCharsets.UTF_8).length > TreeOp.MAX_PATH_BYTES) {
            return new LimitLog.Reached(TreeOp.MAX_PATH_BYTES, "bytes in one path", "use shorter names");
        }
        return path.chars().filter(c -> c == '/').count() > TreeOp.MAX_DEPTH
                ? new LimitLog.Reached(TreeOp.MAX_DEPTH, "levels of one path", "use fewer levels")
                : null;
    }

    private static boolean isSegment(String segment) {
        return !segment.isEmpty()
                && !segment.equals(".")
                && !segment.equals("..")
                && segment.chars().allMatch(NodePath::isAllowed);
    }

    /** Like ZooKeeper, refuses control characters, surrogates, the private use area, and U+FFF0 to U+FFFF. */
    private static boolean isAllowed(int c) {
        return c > 0x1F && (c < 0x7F || c > 0x9F) && (c < 0xD800 || c > 0xF8FF) && c < 0xFFF0;
    }

    /** Returns whether a path leads to one of ZooKeeper's own nodes, or below them. */
    static boolean isZooKeepers(String path) {
        return path.startsWith(ZOOKEEPER)
                && (path.length() == ZOOKEEPER.length() || path.charAt(ZOOKEEPER.length()) == '/');
    }
}
