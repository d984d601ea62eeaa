package io.quorate.spring.internal.trial;

import java.util.HashSet;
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

    private static long wildcards(String text) {
        return text.chars().filter(c -> "*?{".indexOf(c) >= 0).count();
    }
}
