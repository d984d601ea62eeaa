package io.quorate.spring.internal.imports;

import io.quorate.config.InvalidConfigException;
import io.quorate.spring.internal.trial.RecordingSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.springframework.boot.SpringApplication;
import org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor;
import org.springframework.cloud.util.PropertyUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;

/**
 * Lets Spring Cloud decrypt an import's values before they reach the environment. It would otherwise put them into a
 * source of its own, where they would hide later revisions and escape the rules of an import.
 */
final class Ciphers {

    private static final String PREFIX = "{cipher}";

    /** The name of the property source in which Spring Cloud keeps the decrypted values. */
    private static final String DECRYPTED = "decrypted";

    private static final boolean HAS_SPRING_CLOUD = ClassUtils.isPresent(
            "org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor",
            Ciphers.class.getClassLoader());

    private Ciphers() {}

    /** Returns the plain values of those properties that are encrypted. The environment must contain the properties. */
    static Map<String, String> decrypt(Map<String, String> properties, ConfigurableEnvironment environment) {
        Map<String, String> plain = new HashMap<>(properties);
        plain.values().removeIf(value -> !HAS_SPRING_CLOUD || !value.startsWith(PREFIX));
        if (plain.isEmpty()) {
            return plain;
        }
        String names = String.join(", ", plain.keySet());
        if (SpringCloud.hasBootstrap(environment)) {
            throw new InvalidConfigException(names + ": an import cannot decrypt with Spring Cloud's legacy bootstrap");
        }
        try {
            PropertySource<?> decrypted = SpringCloud.decrypt(environment);
            plain.keySet().removeIf(property -> !decrypted.containsProperty(property));
            plain.replaceAll((property, value) -> String.valueOf(decrypted.getProperty(property)));
        } catch (RuntimeException e) {
            throw new InvalidConfigException(names + ": the application cannot decrypt a value");
        }
        if (plain.values().stream().anyMatch(value -> value.startsWith(PREFIX))) {
            throw new InvalidConfigException(names + ": a value is encrypted twice");
        }
        return plain;
    }

    /** Decrypts the application's own values again, because an import may have begun or ceased to override one. */
    static void update(ConfigurableEnvironment environment) {
        update(environment, environment);
    }

    /** Returns a copy of an environment, with the decrypted values that it would have if an import had other values. */
    static ConfigurableEnvironment updatedFor(
            String source, Map<String, String> values, ConfigurableEnvironment environment) {
        ConfigurableEnvironment copy = RecordingSource.copy(environment, UnaryOperator.identity());
        update(copy, RecordingSource.copy(environment, source, values));
        return copy;
    }

    private static void update(ConfigurableEnvironment environment, ConfigurableEnvironment encrypted) {
        MutablePropertySources sources = environment.getPropertySources();
        if (!HAS_SPRING_CLOUD || SpringCloud.hasBootstrap(environment)) {
            return;
        }
        if (sources.contains(DECRYPTED)) {
            sources.replace(DECRYPTED, SpringCloud.decrypt(encrypted));
        } else if (sources.stream().anyMatch(Ciphers::hasCiphertext)) {
            sources.addFirst(SpringCloud.decrypt(encrypted));
        }
    }

    /** Returns the application's own properties that are encrypted. Their source comes before all imports. */
    static List<String> decryptedProperties(ConfigurableEnvironment environment) {
        PropertySource<?> decrypted = environment.getPropertySources().get(DECRYPTED);
        return decrypted != null && decrypted.getSource() instanceof Map<?, ?> values
                ? values.keySet().stream().map(String::valueOf).toList()
                : List.of();
    }

    private static boolean hasCiphertext(PropertySource<?> source) {
        return source.getSource() instanceof Map<?, ?> values
                && values.values().stream()
                        .anyMatch(value -> String.valueOf(value).startsWith(PREFIX));
    }

    /** A class of its own, because Spring Cloud is optional. */
    private static final class SpringCloud {

        static boolean hasBootstrap(ConfigurableEnvironment environment) {
            return PropertyUtils.bootstrapEnabled(environment) || PropertyUtils.useLegacyProcessing(environment);
        }

        static PropertySource<?> decrypt(ConfigurableEnvironment environment) {
            ConfigurableEnvironment copy = RecordingSource.copy(environment, UnaryOperator.identity());
            copy.getPropertySources().remove(DECRYPTED);
            new DecryptEnvironmentPostProcessor().postProcessEnvironment(copy, new SpringApplication());
            PropertySource<?> decrypted = copy.getPropertySources().get(DECRYPTED);
            return decrypted == null ? new MapPropertySource(DECRYPTED, Map.of()) : decrypted;
        }
    }
}
