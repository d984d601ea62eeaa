package io.quorate.spring.internal.trial;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * A property source that reports the names that a condition or a check looks up, found or not. That shows which keys of
 * a {@code quorate:} import are in use. The static methods find the sources of imports, and copy an environment with
 * other imported values, so that a check leaves the real one alone.
 *
 * <p>Libraries such as Jasypt wrap all sources. So the starter finds its own by their names, and never by their
 * classes.
 */
public final class RecordingSource extends MapPropertySource {

    /** Begins the location of an import, which is also the name of the source with its values. */
    public static final String IMPORT = "quorate:";

    /** Precedes that location in the name of the source that records the lookups before any bean exists. */
    public static final String POSITION = "position of ";

    private final Consumer<String> lookups;

    public RecordingSource(String name, Map<String, Object> values, Consumer<String> lookups) {
        super(name, values);
        this.lookups = lookups;
    }

    /** Returns a source that adds each property to a set when it is read. */
    static RecordingSource ofReads(String name, Map<String, String> values, Set<String> reads) {
        return new RecordingSource(name, Collections.unmodifiableMap(values), property -> {
            if (values.containsKey(property)) {
                reads.add(property);
            }
        });
    }

    /** Returns a name that equals the other spellings of the same property. */
    public static ConfigurationPropertyName canonical(String property) {
        return ConfigurationPropertyName.adapt(property, '.');
    }

    public static Set<ConfigurationPropertyName> canonical(Set<String> properties) {
        return properties.stream().map(RecordingSource::canonical).collect(Collectors.toSet());
    }

    /** Returns the names of the properties in a source if it holds the values of an import, and otherwise none. */
    public static Set<String> imported(PropertySource<?> source) {
        return isImport(source) && source.getSource() instanceof Map<?, ?> values
                ? values.keySet().stream().map(String::valueOf).collect(Collectors.toSet())
                : Set.of();
    }

    /** Returns a copy of an environment with other sources for the imports. It records none of its lookups. */
    public static ConfigurableEnvironment copy(
            ConfigurableEnvironment environment, UnaryOperator<PropertySource<?>> imports) {
        MutablePropertySources sources = new MutablePropertySources();
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (!ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)
                    && !source.getName().startsWith(POSITION + IMPORT)) {
                sources.addLast(isImport(source) ? imports.apply(source) : source);
            }
        }
        ConfigurableEnvironment copy = new AbstractEnvironment(sources) {};
        ConfigurationPropertySources.attach(copy);
        return copy;
    }

    /** Returns a copy of an environment with other values for one import. They come first if it has no source yet. */
    public static ConfigurableEnvironment copy(
            ConfigurableEnvironment environment, String name, Map<String, String> values) {
        PropertySource<?> own = new MapPropertySource(name, Collections.unmodifiableMap(values));
        ConfigurableEnvironment copy =
                copy(environment, other -> other.getName().equals(name) ? own : other);
        if (!copy.getPropertySources().contains(name)) {
            copy.getPropertySources().addFirst(own);
        }
        return copy;
    }

    /** Returns the value of a property with its placeholders. */
    public static @Nullable Object unresolved(ConfigurableEnvironment environment, String name) {
        return environment.getPropertySources().stream()
                .map(source -> source.getProperty(name))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Returns whether a source holds the values of an import. */
    public static boolean isImport(PropertySource<?> source) {
        return source.getName().startsWith(IMPORT);
    }

    @Override
    public @Nullable Object getProperty(String name) {
        lookups.accept(name);
        return super.getProperty(name);
    }
}
