package io.quorate.spring.internal.trial;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * The names that Spring has looked up. A name in the canonical form also finds the other spellings of a property.
 * Bounded, because names may come from requests or from a publisher. Safe for use by many threads.
 */
public final class Lookups {

    private static final int MAX_NAMES = 20_000;
    private static final int MAX_LENGTH = 256;
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:${}]+)");

    private final Set<String> exact = ConcurrentHashMap.newKeySet();
    private final Set<ConfigurationPropertyName> relaxed = ConcurrentHashMap.newKeySet();

    /** Returns the names in the placeholders of a string. */
    public static List<String> placeholdersIn(String text) {
        return PLACEHOLDER.matcher(text).results().map(name -> name.group(1)).toList();
    }

    public void add(String name) {
        boolean fits = name.length() <= MAX_LENGTH && exact.size() < MAX_NAMES;
        if (fits && !exact.contains(name) && exact.add(name) && ConfigurationPropertyName.isValid(name)) {
            relaxed.add(ConfigurationPropertyName.of(name));
        }
    }

    public Set<String> names() {
        return exact;
    }

    public boolean find(String property) {
        return exact.contains(property) || relaxed.contains(RecordingSource.canonical(property));
    }
}
