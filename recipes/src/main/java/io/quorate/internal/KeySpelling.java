package io.quorate.internal;

import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** Implemented by codecs that accept several spellings of a key, such as {@code max-wait} for {@code maxWait}. */
@FunctionalInterface
public interface KeySpelling {

    /** The spelling of other codecs. A dot separates segments, as in a properties file. */
    KeySpelling EXACT = key -> key.replace('.', '/');

    /** Returns the main spelling of a key. An unknown key keeps its own. */
    String canonical(String key);

    /**
     * Returns the name that a key stands for: the same name, or else the only one that differs just in upper and lower
     * case, {@code -} and {@code _}. If there is none or more than one, returns the key itself.
     */
    static String nameOf(String key, Collection<String> names) {
        if (names.contains(key)) {
            return key;
        }
        List<String> alike = names.stream()
                .filter(name -> relaxed(name).equals(relaxed(key)))
                .toList();
        return alike.size() == 1 ? alike.get(0) : key;
    }

    private static String relaxed(String name) {
        return name.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }
}
