package io.quorate.spring.internal.imports;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Loads each {@code quorate:} import as config data, in two steps. The first takes the place that a file would have
 * among the property sources. The second reads the values, once Spring Boot knows the profiles.
 */
final class ImportLoader implements ConfigDataLocationResolver<ImportLoader.Step>, ConfigDataLoader<ImportLoader.Step> {

    private static final String SPRING_CLOUD_REFRESH = "org.springframework.cloud.context.refresh.";

    private final Map<ImportLocation, ImportMarker> markers = new HashMap<>();

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(ImportLocation.SCHEME);
    }

    @Override
    public List<Step> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return steps(location, null);
    }

    @Override
    public List<Step> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        ConfigurableEnvironment known = new AbstractEnvironment() {};
        known.setActiveProfiles(profiles.getAccepted().toArray(String[]::new));
        // Only a handler can see the sources that Spring Boot has loaded so far.
        context.getBinder().bind("quorate", Bindable.of(String.class), new BindHandler() {
            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> target, BindContext binding) {
                binding.getSources().forEach(source -> {
                    if (source.getUnderlyingSource() instanceof PropertySource<?> properties) {
                        known.getPropertySources().addLast(properties);
                    }
                });
                return null;
            }
        });
        return steps(location, known);
    }

    private List<Step> steps(ConfigDataLocation location, @Nullable ConfigurableEnvironment known) {
        return Arrays.stream(location.split())
                .map(part -> new Step(markers.computeIfAbsent(new ImportLocation(part), ImportMarker::new), known))
                .toList();
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, Step step) {
        if (isCalledBy(SPRING_CLOUD_REFRESH)) {
            // The refresh keeps the sources that it does not get again. Their revision has passed the check.
            return ConfigData.EMPTY;
        }
        if (step.known == null) {
            return new ConfigData(step.marker.sources());
        }
        step.marker.load(step.known);
        return ConfigData.EMPTY;
    }

    /** Returns whether this thread runs a class whose name begins with a prefix. */
    static boolean isCalledBy(String prefix) {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith(prefix)));
    }

    /**
     * One of the two steps of an import. The environment {@code known} is null in the first. Spring Boot loads equal
     * resources only once, so the steps must not be equal.
     */
    static final class Step extends ConfigDataResource {

        private final ImportMarker marker;
        private final @Nullable ConfigurableEnvironment known;

        Step(ImportMarker marker, @Nullable ConfigurableEnvironment known) {
            this.marker = marker;
            this.known = known;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Step that
                    && marker.location().equals(that.marker.location())
                    && (known == null) == (that.known == null);
        }

        @Override
        public int hashCode() {
            return Objects.hash(marker.location(), known == null);
        }

        @Override
        public String toString() {
            return marker.location().toString();
        }
    }

    /**
     * Reads an import again if a later file has changed the connection. Spring Boot loads
     * {@code application-prod.properties} only after the imports of {@code application.properties}.
     */
    static final class AfterAllFiles implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

        @Override
        public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
            for (ImportMarker marker : ImportMarker.all(event.getEnvironment())) {
                marker.load(event.getEnvironment());
                Ciphers.update(event.getEnvironment());
            }
        }

        /** Runs just before Spring Boot sets up logging, so that imported log levels apply. */
        @Override
        public int getOrder() {
            return LoggingApplicationListener.DEFAULT_ORDER - 1;
        }
    }
}
