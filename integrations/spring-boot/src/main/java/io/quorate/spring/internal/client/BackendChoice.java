package io.quorate.spring.internal.client;

import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Backend;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Tells the developer which backend the application uses, or that it has none. A <i>private</i> backend lives in one
 * process, so its locks exclude no other instance; it causes a warning.
 */
public final class BackendChoice {

    /** The start of the URI and of the address of a backend that no other process shares. */
    public static final String PRIVATE = "embedded:";

    private static final Logger log = EscapingLogger.of(BackendChoice.class);

    private BackendChoice() {}

    static StartException missing() {
        return new StartException(
                "Quorate does not know its backend: the property quorate.uri is missing.",
                "To use the application's PostgreSQL, add io.quorate:quorate-backend-postgres and define a DataSource."
                        + " Otherwise set quorate.uri, for example to zookeeper://host1:2181,host2:2181/shop,"
                        + " or set quorate.member.addresses if the instances of this application are their own quorum."
                        + " For a single instance and for tests, add io.quorate:quorate-backend-embedded and set"
                        + " quorate.uri=embedded: in their properties. A test can also use @AutoConfigureQuorate."
                        + " To switch Quorate off, set quorate.enabled=false.",
                null);
    }

    static boolean hasEngine(@Nullable ClassLoader loader) {
        return ClassUtils.isPresent("io.quorate.embedded.EmbeddedEnsemble", loader);
    }

    static boolean isPrivate(Backend backend) {
        return backend.address().startsWith(PRIVATE);
    }

    /** Logs the backend, its namespace, and the setting or bean that chose it. */
    static void report(Backend backend, String namespace, String source) {
        String address = backend.address();
        if (address.startsWith(PRIVATE)) {
            log.warn(
                    "Quorate uses a private backend, chosen by {}. Its locks, leaders and jobs do not exclude other"
                            + " instances",
                    source);
        } else {
            log.info(
                    "Quorate uses the backend {} with the namespace {}, chosen by {}",
                    address.isEmpty() ? backend.getClass().getName() : address,
                    namespace,
                    source);
        }
    }

    /** Returns the name of a property, with the file or variable that sets it. */
    static String originOf(String property, Environment environment) {
        return property
                + find(property, environment)
                        .map(ConfigurationProperty::getOrigin)
                        .map(origin -> " (" + origin + ")")
                        .orElse("");
    }

    private static Optional<ConfigurationProperty> find(String property, Environment environment) {
        ConfigurationPropertyName name = ConfigurationPropertyName.of(property);
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            ConfigurationProperty found = source.getConfigurationProperty(name);
            if (found != null) {
                return Optional.of(found);
            }
        }
        return Optional.empty();
    }
}
