package io.quorate.testing.spring;

import java.util.List;
import java.util.Map;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.Assert;

/**
 * Keeps a test away from the backend of production. Spring Boot calls it for each application that has this module on
 * its class path, before an import connects.
 *
 * <p>With {@link AutoConfigureQuorate} or {@link SameEnsemble}, it hides the URI, because the test gets its own
 * backend. Any other application fails if an environment variable names a backend. Variables take precedence over the
 * files of the test, which would then run its jobs on the backend that the developer's shell happens to name.
 */
final class BeforeImports implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

    /** The property that {@link AutoConfigureQuorate} sets, and the name of the source that hides the URI. */
    static final String MARKER = "quorate-test.enabled";

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        if (event.getEnvironment().containsProperty(MARKER)
                || event.getSpringApplication().getInitializers().stream().anyMatch(SameEnsemble.class::isInstance)) {
            event.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource(MARKER, Map.of("quorate.uri", "embedded:")));
        } else {
            List.of("quorate.uri", "quorate.member.addresses", "quorate.member.config")
                    .forEach(property -> refuseVariable(event.getEnvironment(), property));
        }
    }

    private static void refuseVariable(ConfigurableEnvironment environment, String property) {
        Setting setting = Setting.of(environment, property);
        Assert.state(
                !setting.isVariable()
                        || setting.value().isBlank()
                        || setting.value().startsWith("embedded:"),
                "An environment variable sets " + property + ", and would connect this test to a real backend."
                        + " Unset the variable; the command line reads QUORATE_CLI_URI instead."
                        + " If the test needs that backend, pass \"-D" + property + "=...\" to it.");
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
