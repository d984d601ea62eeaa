package io.quorate.spring;

import java.util.HashSet;
import java.util.Set;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** The names that Spring has looked up. A name in the canonical form also finds the other spellings of a property. */
final class Lookups {

    private final Set<String> exact = new HashSet<>();
    private final Set<ConfigurationPropertyName> relaxed = new HashSet<>();

    Lookups addAll(Set<String> names) {
        for (String name : names) {
            if (exact.add(name) && ConfigurationPropertyName.isValid(name)) {
                relaxed.add(ConfigurationPropertyName.of(name));
            }
        }
        return this;
    }

    boolean find(String property) {
        return exact.contains(property) || relaxed.contains(RecordingSource.canonical(property));
    }
}
