package io.quorate.embedded.internal.tree.txn;

import io.quorate.Key;
import java.util.Arrays;

/**
 * Handles paths of nodes as strings, in the canonical form of a {@link Key}: with a leading slash.
 *
 * <p>{@link Key} checks the full grammar. This class only checks the structure that the tree relies on.
 */
public final class Paths {

    /** The path of the root node. */
    public static final String ROOT = "/";

    /** The name below the root that no {@link Key} can have, although there may be such a node. */
    static final String RESERVED = "quorate";

    private static final int SEQUENCE = 10;
    private static final char[] ZEROS = "0".repeat(SEQUENCE).toCharArray();

    private Paths() {}

    /** Returns whether a path is that of the root. */
    public static boolean isRoot(String path) {
        return path.length() == 1;
    }

    /** Returns the parent of a path that is not the root. */
    public static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash == 0 ? ROOT : path.substring(0, slash);
    }

    /** Returns the last segment of a path. */
    public static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns the path of a parent's child. */
    public static String child(String parent, String name) {
        return isRoot(parent) ? parent + name : parent + '/' + name;
    }

    /** Returns the number of bytes of a well-formed string in UTF-8. */
    public static int utf8Length(String text) {
        int length = text.length();
        int bytes = length;
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                // A surrogate pair takes four bytes, two for each half.
                bytes += c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
            }
        }
        return bytes;
    }

    /** Returns whether the path has 1 to {@link TreeOp#MAX_DEPTH} segments, none of them empty. */
    public static boolean isWalkable(String path) {
        if (path.length() < 2 || path.charAt(0) != '/') {
            return false;
        }
        int depth = 0;
        int start = 1;
        while (true) {
            int slash = path.indexOf('/', start);
            int end = slash < 0 ? path.length() : slash;
            if (end == start || ++depth > TreeOp.MAX_DEPTH) {
                return false;
            }
            if (slash < 0) {
                return true;
            }
            start = end + 1;
        }
    }

    /** Returns the number of segments of a path other than the root. */
    public static int depth(String path) {
        int depth = 0;
        for (int i = 0; i >= 0; i = path.indexOf('/', i + 1)) {
            depth++;
        }
        return depth;
    }

    /** Returns whether a path may be a {@link Key}. ZooKeeper clients can also create longer or reserved ones. */
    public static boolean mayBeKey(String path) {
        int end = 1 + RESERVED.length();
        boolean reserved = path.startsWith(RESERVED, 1) && (path.length() == end || path.charAt(end) == '/');
        return !reserved && !isTooLongForKey(path) && depth(path) <= Key.MAX_DEPTH;
    }

    /** Returns whether a path, or one of its names, is too long for a {@link Key}. */
    private static boolean isTooLongForKey(String path) {
        int bytes = utf8Length(path);
        if (bytes <= Key.MAX_SEGMENT_BYTES || bytes > Key.MAX_BYTES) {
            return bytes > Key.MAX_BYTES;
        }
        return Arrays.stream(path.split("/")).anyMatch(name -> utf8Length(name) > Key.MAX_SEGMENT_BYTES);
    }

    /** Formats a sequence counter as the end of a name: ten characters with leading zeros, including the sign. */
    public static String sequence(int sequence) {
        StringBuilder text = new StringBuilder(SEQUENCE + 1);
        text.append(Math.abs((long) sequence));
        int zeros = SEQUENCE - (sequence < 0 ? 1 : 0) - text.length();
        text.insert(0, ZEROS, 0, Math.max(0, zeros));
        return sequence < 0 ? text.insert(0, '-').toString() : text.toString();
    }

    /** Returns the name of a ticket: {@code label-id-sequence}. */
    public static String ticket(String label, String id, int sequence) {
        return label + '-' + id + '-' + sequence(sequence);
    }
}
