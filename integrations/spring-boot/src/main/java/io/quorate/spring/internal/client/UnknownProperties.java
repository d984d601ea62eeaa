package io.quorate.spring.internal.client;

import java.util.List;
import java.util.Set;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;

/**
 * Refuses unknown properties below {@code quorate}. With a mistyped namespace or schema, an instance would take other
 * locks than its peers.
 *
 * <p>Like Spring Boot's own check, this one skips system properties and environment variables. The command line and
 * Kubernetes also use variables that begin with {@code QUORATE_}.
 */
final class UnknownProperties {

    /** The groups that {@link QuorateProperties} does not cover. The code that reads each of them also checks it. */
    private static final Set<String> OTHER_GROUPS = Set.of("member", "breakers", "discovery", "resilience4j");

    private UnknownProperties() {}

    static void refuse(Environment environment) {
        List<String> names = unbound(environment).stream()
                .map(ConfigurationProperty::getName)
                .filter(name -> !OTHER_GROUPS.contains(name.getElement(1, ConfigurationPropertyName.Form.UNIFORM)))
                .map(ConfigurationPropertyName::toString)
                .sorted()
                .toList();
        if (!names.isEmpty()) {
            throw new StartException(
                    "Quorate does not know these properties: " + String.join(", ", names) + ".",
                    "Correct their names, or remove them.",
                    null);
        }
    }

    private static Set<ConfigurationProperty> unbound(Environment environment) {
        BindHandler strict = new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter());
        try {
            Binder.get(environment).bind("quorate", Bindable.of(QuorateProperties.class), strict);
            return Set.of();
        } catch (BindException e) {
            // Spring Boot has already accepted the values, perhaps with a converter of the application.
            return e.getCause() instanceof UnboundConfigurationPropertiesException unbound
                    ? unbound.getUnboundProperties()
                    : Set.of();
        }
    }
}
