package io.quorate;

import java.util.Locale;
import java.util.Set;

/**
 * Checks the text of a {@link Key}: its length, depth, segments and characters. A failure names the position of the
 * first violation.
 */
final class KeyGrammar {

    private static final Set<String> RESERVED = Set.of("zookeeper", "quorate");

    private KeyGrammar() {}

    /**
     * Checks a path that begins with a slash.
     *
     * @param added the length of the prefix before the caller's own text; positions in messages leave it out
     */
    static void check(String path, int added) {
        // A character takes at least one byte, so this refuses a huge string without scanning it.
        if (path.length() > Key.MAX_BYTES) {
            throw refusal(
                    path,
                    added,
                    "a key has at most " + Key.MAX_BYTES + " bytes in UTF-8",
                    Math.max(0, Key.MAX_BYTES - added));
        }
        int depth = 0;
        int bytes = 0;
        int start = 1;
        while (start <= path.length()) {
            int slash = path.indexOf('/', start);
            int end = slash < 0 ? path.length() : slash;
            bytes += 1 + checkSegment(path, start, end, added);
            depth++;
            if (depth > Key.MAX_DEPTH) {
                throw refusal(path, added, "a key has at most " + Key.MAX_DEPTH + " segments", start - added);
            }
            start = end + 1;
        }
        if (bytes > Key.MAX_BYTES) {
            throw refusal(
                    path, added, "a key has at most " + Key.MAX_BYTES + " bytes in UTF-8", path.length() - 1 - added);
        }
    }

    /** Checks one segment and returns how many bytes it has in UTF-8. */
    private static int checkSegment(String path, int start, int end, int added) {
        int position = start - added;
        if (start == end) {
            throw refusal(path, added, "a segment must not be empty", position);
        }
        if (isDots(path, start, end)) {
            throw refusal(path, added, "a segment must not be '.' or '..'", position);
        }
        if (start == 1 && RESERVED.contains(path.substring(start, end))) {
            throw refusal(
                    path,
                    added,
                    "the first segment '" + path.substring(start, end) + "' is reserved for the backends",
                    position);
        }
        int forbidden = findForbidden(path, start, end);
        if (forbidden >= 0) {
            throw refusal(
                    path,
                    added,
                    String.format(Locale.ROOT, "the character U+%04X is not allowed", path.codePointAt(forbidden)),
                    forbidden - added);
        }
        int bytes = utf8Length(path, start, end);
        if (bytes > Key.MAX_SEGMENT_BYTES) {
            throw refusal(path, added, "a segment has at most " + Key.MAX_SEGMENT_BYTES + " bytes in UTF-8", position);
        }
        return bytes;
    }

    /** Returns a refusal that quotes what the caller wrote; the position refers to that. */
    private static InvalidKeyException refusal(String path, int added, String reason, int position) {
        return new InvalidKeyException(path.substring(added), reason, position);
    }

    private static boolean isDots(String path, int start, int end) {
        return path.charAt(start) == '.' && (end - start == 1 || (end - start == 2 && path.charAt(start + 1) == '.'));
    }

    /** Returns the position of the first character that no key has, or -1. */
    private static int findForbidden(String path, int start, int end) {
        for (int i = start; i < end; i++) {
            char c = path.charAt(i);
            if (c <= '\u001F'
                    || (c >= '\u007F' && c <= '\u009F')
                    || (c >= '\uD800' && c <= '\uF8FF')
                    || c >= '\uFFF0') {
                return i;
            }
        }
        return -1;
    }

    /** Returns how many bytes a part of a path that keeps the rules has in UTF-8. */
    static int utf8Length(String path, int start, int end) {
        int bytes = 0;
        for (int i = start; i < end; i++) {
            char c = path.charAt(i);
            // Halves of surrogate pairs are forbidden, so that no character has four bytes.
            bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
        }
        return bytes;
    }
}
