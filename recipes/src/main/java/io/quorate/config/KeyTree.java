package io.quorate.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A tree of texts by path, which finds the texts that the decoder has not read. Used for one decoding. */
final class KeyTree {

    private final Map<String, KeyTree> children = new TreeMap<>();
    private @Nullable String text;
    private boolean read;
    private boolean known;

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

    /** Returns a problem for each text that was not read. */
    List<String> unknownKeys() {
        List<String> problems = new ArrayList<>();
        addUnknownKeys("", "", problems);
        return problems;
    }

    private void addUnknownKeys(String path, String hint, List<String> problems) {
        if (text != null && !read) {
            problems.add(path + ": unknown key" + hint);
        }
        children.forEach((name, child) -> {
            String hintForChild = names.isEmpty() ? hint : names;
            child.addUnknownKeys(join(path, name), child.known ? "" : hintForChild, problems);
        });
    }

    static String join(String path, String name) {
        return path.isEmpty() ? name : path + "/" + name;
    }
}
