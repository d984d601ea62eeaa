package io.quorate.spring.internal.trial;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * A set of the property names that Spring has looked up, which shows whether a key of an import is in use. A name in
 * the canonical form, such as {@code max-days}, also finds the other spellings, such as {@code maxDays}.
 *
 * <p>Bounded, because names may come from requests or from a publisher. Thread-safe.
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
