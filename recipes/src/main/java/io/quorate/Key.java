package io.quorate;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The name of an entry in the backend: a path of segments that are separated by {@code /}.
 *
 * <pre>{@code
 * Key order = Key.of("orders").child("42"); // "/orders/42"
 * }</pre>
 *
 * <p>The rules for keys are the same on every backend, so that you can move data between backends:
 *
 * <ul>
 *   <li>A segment must not be empty, and must not be {@code "."} or {@code ".."}. It has at most
 *       {@value #MAX_SEGMENT_BYTES} bytes in UTF-8.
 *   <li>A key has at most {@value #MAX_DEPTH} segments, and at most {@value #MAX_BYTES} bytes in UTF-8.
 *   <li>The first segment must not be {@code zookeeper} or {@code quorate}, which are reserved for the backends.
 *   <li>The characters U+0000–U+001F, U+007F–U+009F, U+D800–U+F8FF and U+FFF0–U+FFFF are not allowed.
 * </ul>
 *
 * <p>The canonical form of a key begins with a slash, which you can leave out when you create the key. Keys are ordered
 * by their canonical form.
 */
public final class Key implements Comparable<Key> {

    /** The maximum length of a key in UTF-8 bytes, including its slashes. */
    public static final int MAX_BYTES = 1024;

    /** The maximum number of segments in a key. */
    public static final int MAX_DEPTH = 32;

    /** The maximum length of a segment in UTF-8 bytes. */
    public static final int MAX_SEGMENT_BYTES = 255;

    /** The key above all others. It can be listed and watched; it has no value and cannot be written. */
    public static final Key ROOT = new Key("/");

    private final String path;

    private Key(String path) {
        this.path = path;
    }

    /**
     * Returns the key for a path, which you can write with or without the leading slash.
     *
     * @throws InvalidKeyException if the path breaks a rule for keys; the exception names the rule and the position
     */
    public static Key of(String text) {
        if (text.equals("/")) {
            return ROOT;
        }
        String path = text.startsWith("/") ? text : "/" + text;
        KeyGrammar.check(path, path.length() - text.length());
        return new Key(path);
    }

    /**
     * Returns the key of a child.
     *
     * @param segment one segment, without a slash
     * @throws InvalidKeyException if the segment or the resulting key breaks a {@linkplain Key rule for keys}
     */
    public Key child(String segment) {
        int slash = segment.indexOf('/');
        if (slash >= 0) {
            throw new InvalidKeyException(segment, "a single segment must not contain '/'", slash);
        }
        return resolve(segment);
    }

    /**
     * Returns this key with a relative path appended.
     *
     * @param relative one or more segments; a leading slash is ignored
     * @throws InvalidKeyException if the path or the resulting key breaks a {@linkplain Key rule for keys}
     */
    public Key resolve(String relative) {
        String tail = relative.startsWith("/") ? relative : "/" + relative;
        String resolved = isRoot() ? tail : path + tail;
        // Positions refer to the relative path, which is what the caller wrote.
        KeyGrammar.check(resolved, resolved.length() - relative.length());
        return new Key(resolved);
    }

    /** Returns the key above this one, or empty for {@link #ROOT}. */
    public Optional<Key> parent() {
        if (isRoot()) {
            return Optional.empty();
        }
        int slash = path.lastIndexOf('/');
        return Optional.of(slash == 0 ? ROOT : new Key(path.substring(0, slash)));
    }

    /** Returns the last segment; empty for {@link #ROOT}. */
    public String name() {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns the segments from the top down; none for {@link #ROOT}. */
    public List<String> segments() {
        List<String> segments = new ArrayList<>(4);
        for (int start = 1; start < path.length(); ) {
            int slash = path.indexOf('/', start);
            int end = slash < 0 ? path.length() : slash;
            segments.add(path.substring(start, end));
            start = end + 1;
        }
        return Collections.unmodifiableList(segments);
    }

    /** Returns whether this is {@link #ROOT}. */
    public boolean isRoot() {
        return path.length() == 1;
    }

    /** Returns whether the key equals the prefix or lies below it. */
    public boolean startsWith(Key prefix) {
        return prefix.isRoot()
                || (path.startsWith(prefix.path)
                        && (path.length() == prefix.path.length() || path.charAt(prefix.path.length()) == '/'));
    }

    /** Returns whether the key is a direct child of the given one. */
    public boolean isChildOf(Key parent) {
        return !isRoot() && parent().orElseThrow().equals(parent);
    }

    /** Returns the length of this key in UTF-8 bytes, including the leading slash. */
    public int sizeInBytes() {
        return KeyGrammar.utf8Length(path, 0, path.length());
    }

    @Override
    public int compareTo(Key other) {
        return path.compareTo(other.path);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Key that && path.equals(that.path);
    }

    @Override
    public int hashCode() {
        return path.hashCode();
    }

    /** Returns the canonical form, beginning with a slash. */
    @Override
    public String toString() {
        return path;
    }
}
