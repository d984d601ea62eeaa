package io.quorate.config;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A tree of texts by path, which finds the texts that the decoder has not read. Used for one decoding. */
final class KeyTree {

    private final Map<String, KeyTree> children = new TreeMap<>();
    private @Nullable String text;
    private boolean read;
    private boolean known;
    private boolean secret;

    /** The list of valid names for children, for the message about an unknown key. */
    private String names = "";

    /** Adds a text at a path that has none. */
    void put(String path, String value) {
        KeyTree node = this;
        for (String segment : path.split("/", -1)) {
            node = node.children.computeIfAbsent(segment, name -> new KeyTree());
        }
        node.text = value;
    }

    /** Returns the child with a valid name, or null if there is none. */
    @Nullable
    KeyTree child(String name) {
        KeyTree child = children.get(name);
        if (child != null) {
            child.known = true;
        }
        return child;
    }

    /** Sets the valid names for children. */
    void expect(Collection<String> expected) {
        names = expected.isEmpty() ? "; there are none" : "; there are " + String.join(", ", expected);
    }

    Map<String, KeyTree> children() {
        return children;
    }

    /** Returns the text of this node, and marks it as read. */
    @Nullable
    String take() {
        read = true;
        return text;
    }

    boolean hasText() {
        return text != null;
    }

    /** Marks the text of this node as a secret. */
    void markSecret() {
        secret = true;
    }

    /**
     * Reports how the decoder has used each text.
     *
     * @param keyOf returns the key to report for a path
     */
    void report(UnaryOperator<String> keyOf, ConfigCodec.KeyReport keys) {
        children.forEach((name, child) -> child.report(name, child.known ? "" : names, keyOf, keys));
    }

    private void report(String path, String hint, UnaryOperator<String> keyOf, ConfigCodec.KeyReport keys) {
        if (text != null) {
            String key = keyOf.apply(path);
            if (!read) {
                keys.unknown(key, "unknown key" + hint);
            } else if (secret) {
                keys.secret(key);
            } else {
                keys.plain(key);
            }
        }
        String hintForChild = names.isEmpty() ? hint : names;
        children.forEach(
                (name, child) -> child.report(path + "/" + name, child.known ? "" : hintForChild, keyOf, keys));
    }

    static String join(String path, String name) {
        return path.isEmpty() ? name : path + "/" + name;
    }
}
