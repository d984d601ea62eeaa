package io.quorate.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** The starter reports properties that need this module, if the module or Spring Cloud is absent. */
final class MissingModuleTest {

    private final ApplicationContextRunner starter = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(QuorateAutoConfiguration.class))
            .withPropertyValues("quorate.uri=embedded:");
    private final ApplicationContextRunner withoutModule =
            starter.withClassLoader(new FilteredClassLoader("io.quorate.spring.cloud"));
    private final ApplicationContextRunner withoutSpringCloud =
            starter.withClassLoader(new FilteredClassLoader("org.springframework.cloud"));

    private static void assertRefused(ApplicationContextRunner application) {
        application.run(
                context -> assertThat(context).getFailure().hasMessageContaining("no Quorate for Spring Cloud"));
    }

    @Test
    void propertyOfTheModuleEndsTheStart() {
        String property = "quorate.discovery.metadata.zone=b";
        assertRefused(withoutModule.withPropertyValues(property));
        assertRefused(withoutSpringCloud.withPropertyValues(property));
    }

    @Test
    void environmentVariableEndsTheStart() {
        assertRefused(withoutModule.withInitializer(context -> context.getEnvironment()
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource(
                        "test-systemEnvironment", Map.of("QUORATE_DISCOVERY_HOST", "shop-1")))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"quorate.discovery", "spring.cloud.discovery"})
    void discoveryThatIsSwitchedOffNeedsNoModule(String prefix) {
        withoutModule
                .withPropertyValues("quorate.discovery.host=shop-1", prefix + ".enabled=false")
                .run(context -> assertThat(context).hasNotFailed());
    }
}
