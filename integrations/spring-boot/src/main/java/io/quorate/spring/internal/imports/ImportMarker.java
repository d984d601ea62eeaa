package io.quorate.spring.internal.imports;

import io.quorate.spring.internal.client.StartException;
import io.quorate.spring.internal.trial.ExpressionGuard;
import io.quorate.spring.internal.trial.Lookups;
import io.quorate.spring.internal.trial.RecordingSource;
import java.util.AbstractMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Carries the state of one {@code quorate:} import from Spring Boot's loading of config data to the beans. Only the
 * environment lives that long, so this object poses as the empty map of a property source. A library that wraps the
 * source keeps its map.
 *
 * <p>That source lies just above the import's values. So it also records the properties that Spring reads before any
 * bean exists, as conditions do. A change of such a property needs a restart.
 */
final class ImportMarker extends AbstractMap<String, Object> {

    /** Precedes the location in the name of the empty source that lies just below the import's values. */
    private static final String ANCHOR = "anchor of ";

    /** Without these, a value cannot leave a string, call a method or a getter, name a type or assign. */
    private static final Pattern CODE = Pattern.compile("['\"()\\[=]|\\.(?!\\d)");

    /** The dots in the name of a placeholder do not reach the expression. */
    private static final Pattern PLACEHOLDER = Pattern.compile("(?<![.\\\\])\\$\\{[\\w.-]+(?=[:}])");

    private static final ConfigurationPropertyName LOG_LEVELS = ConfigurationPropertyName.of("logging.level");

    private final ImportLocation location;
    private final Map<String, Object> values = new LinkedHashMap<>();
    private final Lookups lookups = new Lookups();
    private final Lookups inConditions = new Lookups();

    /** Set by {@link #handOver}, which ends the recording. Until then, only the starting thread changes this object. */
    private volatile boolean hasBeans;

    private volatile Set<ConfigurationPropertyName> used = Set.of();
    private @Nullable EarlyRead read;

    ImportMarker(ImportLocation location) {
        this.location = location;
    }

    /** Returns the markers of all imports, in the order of their precedence. Adds their sources if they are missing. */
    static List<ImportMarker> all(ConfigurableEnvironment environment) {
        MutablePropertySources sources = environment.getPropertySources();
        for (PropertySource<?> source : sources.stream().toList()) {
            String name = source.getName();
            if (name.startsWith(ANCHOR + ImportLocation.SCHEME) && !sources.contains(name.substring(ANCHOR.length()))) {
                of(source).addSources(sources);
            }
        }
        return environment.getPropertySources().stream()
                .filter(source -> source.getName().startsWith(RecordingSource.POSITION + ImportLocation.SCHEME))
                .map(ImportMarker::of)
                .toList();
    }

    private static ImportMarker of(PropertySource<?> source) {
        if (source.getSource() instanceof ImportMarker marker) {
            return marker;
        }
        throw new StartException(
                source.getClass().getName() + " has replaced the " + source.getName() + ".",
                "Let the library that has this class skip that property source.",
                null);
    }

    /**
     * Returns the only source that Spring Boot loads as config data. Spring Cloud's refresh loads all config data
     * again, and replaces the sources by name. So it replaces the anchor, and leaves the checked values alone.
     */
    PropertySource<?> anchor() {
        return new RecordingSource(ANCHOR + location, this, lookups::add);
    }

    private void addSources(MutablePropertySources sources) {
        String anchor = ANCHOR + location;
        sources.addBefore(anchor, new RecordingSource(RecordingSource.POSITION + location, this, this::onLookup));
        sources.addBefore(anchor, new MapPropertySource(location.toString(), values));
        sources.replace(anchor, new MapPropertySource(anchor, Map.of()));
    }

    /** Reads the values, unless it has done so before. */
    EarlyRead load(ConfigurableEnvironment environment) {
        if (read == null) {
            ExpressionCondition.requireDetectable(location);
            read = new EarlyRead(this, environment);
            values.putAll(read.run());
        }
        return read;
    }

    /** Returns the early read. The conditions have all run by now. */
    EarlyRead handOver(ConfigurableEnvironment environment) {
        hasBeans = true;
        used = RecordingSource.canonical(lookups.names());
        return read == null ? new EarlyRead(this, environment) : read;
    }

    /** {@code @ConditionalOnExpression} runs its placeholders as code, and no {@link ExpressionGuard} sees its text. */
    private void onLookup(String name) {
        if (hasBeans) {
            return;
        }
        lookups.add(name);
        if (location.allows(RecordingSource.canonical(name)) && ExpressionCondition.isRunning()) {
            inConditions.add(name);
            // Spring ignores an exception from a source. The check of the beans refuses the revision later.
            values.entrySet()
                    .removeIf(value -> isCode(value.getKey(), value.getValue().toString()));
        }
    }

    /** Returns whether a condition would run a value as code. */
    boolean isCode(String property, String value) {
        return inConditions.find(property)
                && CODE.matcher(PLACEHOLDER.matcher(value).replaceAll("")).find();
    }

    ImportLocation location() {
        return location;
    }

    /** Returns the names that Spring has looked up before the client existed as a bean. */
    Set<String> lookups() {
        return lookups.names();
    }

    /** Returns whether code that runs only once has read a property. Log levels do not count: changes do reach them. */
    boolean wasUsed(ConfigurationPropertyName property) {
        return used.contains(property) && !LOG_LEVELS.isAncestorOf(property);
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
        return Set.of();
    }
}
