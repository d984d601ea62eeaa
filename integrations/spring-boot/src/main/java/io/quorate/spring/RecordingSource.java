package io.quorate.spring;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.MapPropertySource;

/** A property source that records the names that the application looks up, whether it has them or not. */
class RecordingSource extends MapPropertySource {

    /** An application may build names from its requests. */
    private static final int MAX_LOOKUPS = 50_000;

    private final Set<String> lookups;

    RecordingSource(String name, Map<String, String> values, Set<String> lookups) {
        super(name, Collections.unmodifiableMap(values));
        this.lookups = lookups;
    }

    /** Returns a name that equals the other spellings of the same property. */
    static ConfigurationPropertyName canonical(String property) {
        return ConfigurationPropertyName.adapt(property, '.');
    }

    static Set<ConfigurationPropertyName> canonical(Set<String> properties) {
        return properties.stream().map(RecordingSource::canonical).collect(Collectors.toSet());
    }

    Set<String> lookups() {
        return lookups;
    }

    @Override
    public @Nullable Object getProperty(String name) {
        if (!lookups.contains(name) && lookups.size() < MAX_LOOKUPS) {
            lookups.add(name);
        }
        return super.getProperty(name);
    }
}
