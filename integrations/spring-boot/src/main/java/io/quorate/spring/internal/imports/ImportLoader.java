package io.quorate.spring.internal.imports;

import io.quorate.internal.EscapingLogger;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Gives each {@code quorate:} import the place that a file would have among the property sources. It does not connect,
 * because a file that Spring Boot loads later may still change the host. {@link AfterAllFiles} reads the values.
 */
final class ImportLoader
        implements ConfigDataLocationResolver<ImportLoader.Resource>, ConfigDataLoader<ImportLoader.Resource> {

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(ImportLocation.SCHEME);
    }

    @Override
    public List<Resource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return Arrays.stream(location.split())
                .map(part -> new Resource(new ImportLocation(part)))
                .toList();
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, Resource resource) {
        return new ConfigData(List.of(new ImportMarker(resource.location).anchor()));
    }

    /** One import. Spring Boot loads equal resources only once. */
    static final class Resource extends ConfigDataResource {

        private final ImportLocation location;

        Resource(ImportLocation location) {
            this.location = location;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Resource that && location.equals(that.location);
        }

        @Override
        public int hashCode() {
            return location.hashCode();
        }

        @Override
        public String toString() {
            return location.toString();
        }
    }

    /** Reads each import once, after Spring Boot has loaded all files and has run all environment post-processors. */
    static final class AfterAllFiles implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

        /** Spring Cloud marks the environment of its legacy bootstrap with a property source of this name. */
        private static final String BOOTSTRAP = "bootstrap";

        private static final Logger log = EscapingLogger.of(ImportLoader.class);

        @Override
        public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
            ConfigurableEnvironment environment = event.getEnvironment();
            if (environment.getPropertySources().contains(BOOTSTRAP)) {
                // That environment lacks the application's files. The application's own event follows.
                return;
            }
            for (ImportMarker marker : ImportMarker.all(environment)) {
                EarlyRead read = marker.load(environment);
                Ciphers.update(environment);
                if (read.hasFailed()) {
                    // Spring Boot drops log lines until it has set up logging.
                    event.getSpringApplication()
                            .addInitializers(context -> log.info(
                                    "The import {} waits for the client bean. {}", marker.location(), read.advice()));
                }
            }
        }

        /** Runs just before Spring Boot sets up logging, so that imported log levels apply. */
        @Override
        public int getOrder() {
            return LoggingApplicationListener.DEFAULT_ORDER - 1;
        }
    }
}
