package io.quorate.spring;

import java.util.AbstractMap;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Marks the place of each {@code quorate:} import among the property sources. {@link ConfigImports} adds the values
 * later, because the backend may be a bean, and because only the bean definitions show which revision is valid.
 */
final class ImportLoader implements ConfigDataLocationResolver<ImportLocation>, ConfigDataLoader<ImportLocation> {

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(ImportLocation.SCHEME);
    }

    @Override
    public List<ImportLocation> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return Arrays.stream(location.split()).map(ImportLocation::new).toList();
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, ImportLocation location) {
        Marker marker = new Marker(location);
        return new ConfigData(
                List.of(new RecordingSource(RecordingSource.POSITION + location, marker, marker.lookups()::add)));
    }

    /** Returns the markers of all imports, in the order of their precedence. */
    static List<Marker> markers(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(source -> source.getName().startsWith(RecordingSource.POSITION + ImportLocation.SCHEME))
                .map(ImportLoader::markerOf)
                .toList();
    }

    private static Marker markerOf(PropertySource<?> source) {
        if (source.getSource() instanceof Marker marker) {
            return marker;
        }
        throw new StartException(
                source.getClass().getName() + " has replaced the " + source.getName() + ".",
                "Let the library that has this class skip that property source.",
                null);
    }

    /**
     * The empty map of a source that records the properties that Spring reads before the values arrive. A library that
     * wraps the source keeps its map.
     */
    static final class Marker extends AbstractMap<String, Object> {

        private final ImportLocation location;
        private final Lookups lookups = new Lookups();

        Marker(ImportLocation location) {
            this.location = location;
        }

        ImportLocation location() {
            return location;
        }

        Lookups lookups() {
            return lookups;
        }

        @Override
        public Set<Map.Entry<String, Object>> entrySet() {
            return Set.of();
        }
    }
}
