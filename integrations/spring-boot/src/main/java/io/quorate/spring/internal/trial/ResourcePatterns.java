package io.quorate.spring.internal.trial;

import java.util.HashSet;
import java.util.Objects;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.io.Resource;

/**
 * Finds imported wildcards for a list of resources. Spring would search the file system for them, without any limit.
 */
final class ResourcePatterns {

    static final String REASON = "an import cannot set a pattern of resources; list them one by one";

    private ResourcePatterns() {}

    /** Returns whether Spring expands patterns for a type. */
    static boolean areExpandedFor(ResolvableType type) {
        ResolvableType element =
                type.isArray() ? type.getComponentType() : type.asCollection().getGeneric();
        return Resource.class.isAssignableFrom(element.toClass());
    }

    /** Returns whether imported values add a wildcard to a string with placeholders. */
    static boolean areImported(String text, ConfigurableEnvironment environment) {
        return wildcards(environment.resolvePlaceholders(text))
                > wildcards(ExpressionCode.withoutValues(text, environment, new HashSet<>()));
    }

    /** Returns whether imported values add a wildcard to a property. */
    static boolean areImported(ConfigurationPropertyName name, ConfigurableEnvironment environment) {
        return wildcards(valueOf(name, environment))
                > wildcards(valueOf(name, ExpressionCode.withMarks(environment, new HashSet<>())));
    }

    /** Resolves only the value. The name may contain a published key of a map, which must not reach the resolver. */
    private static String valueOf(ConfigurationPropertyName name, ConfigurableEnvironment environment) {
        return environment.resolvePlaceholders(
                Objects.toString(RecordingSource.unresolved(environment, name.toString()), ""));
    }

    private static long wildcards(String text) {
        return text.chars().filter(c -> "*?{".indexOf(c) >= 0).count();
    }
}
