package io.quorate.spring;

import io.quorate.internal.EscapingLogger;
import java.util.Map;
import org.slf4j.Logger;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** Reports properties that have no effect, because the application lacks {@code quorate-spring-cloud}. */
final class MissingSpringCloud implements SmartInitializingSingleton {

    private static final Logger log = EscapingLogger.of(MissingSpringCloud.class);

    private static final String MODULE = "io.quorate.spring.cloud.QuorateDiscoveryAutoConfiguration";
    private static final String FACTORY = "org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory";
    private static final String DISCOVERY_PREFIX = "quorate.discovery";
    private static final String FACTORY_PREFIX = "spring.cloud.circuitbreaker.quorate";

    private final ApplicationContext context;
    private final Binder properties;

    MissingSpringCloud(ApplicationContext context) {
        this.context = context;
        this.properties = Binder.get(context.getEnvironment());
    }

    @Override
    public void afterSingletonsInstantiated() {
        ClassLoader loader = context.getClassLoader();
        boolean hasSpringCloud = ClassUtils.isPresent(FACTORY, loader);
        if (hasSpringCloud && ClassUtils.isPresent(MODULE, loader)) {
            return;
        }
        if (isEnabled("spring.cloud.discovery")) {
            refuse(DISCOVERY_PREFIX);
        }
        refuse(FACTORY_PREFIX);
        // These properties also serve CircuitBreakers, so they are no error. But Feign silently does without a factory.
        if (hasSpringCloud
                && isSet("quorate.breakers")
                && isEnabled(FACTORY_PREFIX)
                && context.getBeanNamesForType(ClassUtils.resolveClassName(FACTORY, loader)).length == 0) {
            log.warn(
                    "quorate.breakers.* does not apply to Spring Cloud, which has no CircuitBreakerFactory:"
                            + " add io.quorate:quorate-spring-cloud, or set {}.enabled=false",
                    FACTORY_PREFIX);
        }
    }

    private void refuse(String prefix) {
        if (isSet(prefix) && isEnabled(prefix)) {
            throw new StartException(
                    "A property below " + prefix + " is set, but the class path has no Quorate for Spring Cloud.",
                    "Add io.quorate:quorate-spring-cloud and org.springframework.cloud:spring-cloud-starter,"
                            + " or set " + prefix + ".enabled=false.",
                    null);
        }
    }

    private boolean isSet(String prefix) {
        return !properties
                .bind(prefix, Bindable.mapOf(String.class, String.class))
                .orElseGet(Map::of)
                .isEmpty();
    }

    private boolean isEnabled(String prefix) {
        return context.getEnvironment().getProperty(prefix + ".enabled", Boolean.class, true);
    }
}
