package io.quorate.internal;

import static java.util.Objects.requireNonNullElse;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Splits the key of a configuration into its segments, and matches its spellings, such as {@code max-wait} for
 * {@code maxWait}.
 */
public final class KeySpelling {

    /** A segment in brackets, a segment without them, or an empty one between separators. */
    private static final Pattern SEGMENT =
            Pattern.compile("\\[([^\\]]*+)]|[^./\\[]++|\\[[^./]*+|(?<=^|[./])(?=[./]|$)");

    private KeySpelling() {}

    /** Splits a key at dots and slashes. A part in brackets is one segment, whatever it contains. */
    public static List<String> segments(String key) {
        return SEGMENT.matcher(key)
                .results()
                .map(segment -> requireNonNullElse(segment.group(1), segment.group()))
                .toList();
    }

    /**
     * Returns the name that a key stands for: the same name, or else the only one that differs just in upper and lower
     * case, {@code -} and {@code _}. If there is none or more than one, returns the key itself.
     */
    public static String nameOf(String key, Collection<String> names) {
        if (names.contains(key)) {
            return key;
        }
        List<String> alike = names.stream()
                .filter(name -> relaxed(name).equals(relaxed(key)))
                .toList();
        return alike.size() == 1 ? alike.get(0) : key;
    }

    /** Returns a path that is equal for keys that a record may take for one. In a map, they are different keys. */
    public static List<String> relaxedPath(String key) {
        return segments(key).stream()
                // A record also splits a part in brackets.
                .flatMap(segment -> segments(segment).stream())
                .map(KeySpelling::relaxed)
                .toList();
    }

    private static String relaxed(String name) {
        return name.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }
}
