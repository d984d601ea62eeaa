package io.quorate.spring;

import static io.quorate.spring.RecordingSource.canonical;
import static java.util.Objects.requireNonNull;

import io.quorate.config.InvalidConfigException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertyResolver;
import org.springframework.core.env.PropertySource;

/**
 * Resolves the placeholders of one revision, and decrypts its values. Spring then gets values without a placeholder or
 * an expression, so it has nothing to look up or to run, whichever part of it reads them.
 */
final class ImportPlaceholders {

    private final Map<String, String> written;
    private final Set<String> allowed;
    private final PropertyResolver application;
    private final Map<ConfigurationPropertyName, String> spellings = new HashMap<>();
    private final Map<String, String> resolved = new HashMap<>();
    private final Map<String, Set<String>> references = new HashMap<>();
    private final Map<String, Object> encrypted = new HashMap<>();
    private final PropertySource<?> decrypted;
    private int characters;

    /**
     * Prepares to resolve the values that a publisher has written.
     *
     * @param application the application's properties without any import
     * @param decryption wraps a source so that it returns decrypted values
     */
    ImportPlaceholders(
            Map<String, String> written,
            ImportLocation location,
            PropertyResolver application,
            UnaryOperator<PropertySource<?>> decryption) {
        this.written = written;
        this.allowed = location.placeholders();
        this.application = application;
        this.decrypted = decryption.apply(new MapPropertySource(location.toString(), encrypted));
        written.keySet().forEach(property -> spellings.put(canonical(property), property));
    }

    /**
     * Returns the final values by property.
     *
     * @throws InvalidConfigException if a value breaks a rule
     */
    Map<String, String> resolve() {
        Map<String, String> properties = new LinkedHashMap<>();
        written.keySet().forEach(property -> properties.put(property, valueOf(property, 0)));
        return properties;
    }

    /** Returns some properties together with all that their values were built from. */
    Set<String> withParts(Set<String> properties) {
        Set<String> all = new HashSet<>(properties);
        for (Deque<String> open = new ArrayDeque<>(properties); !open.isEmpty(); ) {
            references.getOrDefault(open.remove(), Set.of()).stream()
                    .filter(all::add)
                    .forEach(open::add);
        }
        return all;
    }

    private String valueOf(String property, int depth) {
        String value = resolved.get(property);
        if (value == null) {
            String expanded = requireData(property, expand(property, requireNonNull(written.get(property)), depth));
            value = requireData(property, decrypt(property, expanded));
            // Jasypt wraps the source of the import, too.
            require(decrypt(property, value).equals(value), property, "the value is encrypted twice");
            characters += value.length();
            require(characters <= ImportValues.MAX_TOTAL, property, "the values are too long in total");
            resolved.put(property, value);
        }
        return value;
    }

    private String expand(String property, String text, int depth) {
        require(depth <= ImportValues.MAX_DEPTH, property, "the value refers to itself, or is nested too deeply");
        StringBuilder value = new StringBuilder();
        int position = 0;
        for (int start = text.indexOf("${"); start >= 0; start = text.indexOf("${", position)) {
            value.append(text, position, start);
            position = start + 2;
            for (int open = 1; open > 0; position++) {
                require(position < text.length(), property, "a placeholder is not closed");
                open += text.charAt(position) == '{' ? 1 : text.charAt(position) == '}' ? -1 : 0;
            }
            value.append(replacement(property, text.substring(start + 2, position - 1), depth + 1));
            require(value.length() <= ImportValues.MAX_VALUE, property, "the value is too long");
        }
        return value.append(text, position, text.length()).toString();
    }

    private String replacement(String property, String placeholder, int depth) {
        String[] parts = written.containsKey(placeholder) ? new String[] {placeholder} : placeholder.split(":", 2);
        String name = parts[0];
        String ofApplication = allowed.contains(name) ? lookUp(name) : null;
        if (ofApplication != null) {
            return ofApplication;
        }
        // Takes the import's own value. An environment variable that overrides the key may be a secret.
        String key = written.containsKey(name) ? name : spellings.get(canonical(name));
        if (key != null) {
            references.computeIfAbsent(property, any -> new HashSet<>()).add(key);
            return valueOf(key, depth);
        }
        require(
                allowed.contains(name),
                property,
                "a placeholder names neither a key of the import nor a name that the application allows");
        require(parts.length == 2, property, "the placeholder for " + name + " has no value");
        return expand(property, parts[1], depth);
    }

    private @Nullable String lookUp(String name) {
        try {
            return application.getProperty(name);
        } catch (IllegalArgumentException refersToMissingProperty) {
            return null;
        }
    }

    private String decrypt(String property, String value) {
        encrypted.put(property, value);
        try {
            return String.valueOf(decrypted.getProperty(property));
        } catch (RuntimeException e) {
            throw new InvalidConfigException(property + ": the application cannot decrypt the value");
        }
    }

    private static String requireData(String property, String value) {
        require(value.length() <= ImportValues.MAX_VALUE, property, "the value is too long");
        require(!value.contains("#{"), property, "the value contains #{, and Spring would run it as code");
        require(!value.contains("${"), property, "the resolved value contains a placeholder");
        return value;
    }

    private static void require(boolean holds, String property, String otherwise) {
        if (!holds) {
            throw new InvalidConfigException(property + ": " + otherwise);
        }
    }
}
