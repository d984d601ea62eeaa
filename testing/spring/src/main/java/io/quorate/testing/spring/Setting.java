package io.quorate.testing.spring;

import java.util.Set;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.test.context.support.TestPropertySourceUtils;

/** The value of a property and the name of its source, which shows whether the test itself has set it. */
record Setting(String value, String source) {

    private static final Set<String> SOURCES_OF_TEST = Set.of(
            TestPropertySourceUtils.INLINED_PROPERTIES_PROPERTY_SOURCE_NAME,
            "Dynamic Test Properties",
            StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);

    /** Finds a property, but skips the URI that {@link BeforeImports} adds. Both strings are empty if it is not set. */
    static Setting of(ConfigurableEnvironment environment, String property) {
        for (PropertySource<?> source : environment.getPropertySources()) {
            Object value = source.getName().equals(BeforeImports.MARKER)
                            || ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)
                    ? null
                    : source.getProperty(property);
            if (value != null) {
                return new Setting(environment.resolvePlaceholders(value.toString()), source.getName());
            }
        }
        return new Setting("", "");
    }

    boolean isOfTest() {
        return SOURCES_OF_TEST.contains(source);
    }

    boolean isVariable() {
        return source.equals(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
    }
}
