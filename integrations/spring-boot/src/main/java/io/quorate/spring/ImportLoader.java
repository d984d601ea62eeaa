package io.quorate.spring;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;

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
        return new ConfigData(List.of(new Marker(location)));
    }

    /** Has no values, and records the properties that Spring reads before they arrive. */
    static final class Marker extends RecordingSource {
        private final ImportLocation location;

        Marker(ImportLocation location) {
            super("position of " + location, Map.of(), ConcurrentHashMap.newKeySet());
            this.location = location;
        }

        ImportLocation location() {
            return location;
        }
    }
}
