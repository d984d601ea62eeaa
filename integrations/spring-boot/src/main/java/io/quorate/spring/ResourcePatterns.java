package io.quorate.spring;

import java.util.Map;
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

    /** Returns whether an imported value has brought a wildcard into a resolved text. */
    static boolean areImported(String resolved, ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .flatMap(source -> RecordingSource.imported(source).stream()
                        .map(property -> String.valueOf(((Map<?, ?>) source.getSource()).get(property))))
                .anyMatch(value -> resolved.contains(value) && value.chars().anyMatch(c -> "*?{".indexOf(c) >= 0));
    }
}
