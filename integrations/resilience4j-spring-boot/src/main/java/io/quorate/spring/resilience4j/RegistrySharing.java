package io.quorate.spring.resilience4j;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.quorate.Quorate;
import io.quorate.internal.EscapingLogger;
import io.quorate.resilience4j.QuorateResilience4j;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.circuitbreaker.resilience4j.ReactiveResilience4JCircuitBreakerFactory;
import org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JCircuitBreakerFactory;
import org.springframework.util.ClassUtils;

/**
 * Shares each Resilience4j registry before other beans receive it. The breakers of a <i>shared</i> registry take turns
 * with other instances in their trial calls, and obey an operator's override.
 */
final class RegistrySharing implements BeanPostProcessor {

    private static final Logger log = EscapingLogger.of(RegistrySharing.class);

    private static final String FACTORY =
            "org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JCircuitBreakerFactory";

    private final ConfigurableListableBeanFactory beans;
    private final boolean hasSpringCloud;

    RegistrySharing(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.hasSpringCloud = ClassUtils.isPresent(FACTORY, beans.getBeanClassLoader());
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ScopedObject) {
            // The target of this proxy passes here, too.
            return bean;
        }
        if (bean instanceof CircuitBreakerRegistry registry) {
            share(registry);
        }
        if (bean instanceof CircuitBreaker breaker && !QuorateResilience4j.isShared(client(), breaker)) {
            log.warn("The circuit breaker bean '{}' is not shared: get it from the CircuitBreakerRegistry bean", name);
        }
        if (hasSpringCloud) {
            Factories.shareRegistry(bean, this::share);
        }
        return bean;
    }

    private void share(CircuitBreakerRegistry registry) {
        if (!(registry instanceof ScopedObject)) {
            QuorateResilience4j.share(client(), registry);
        }
    }

    /** Spring creates the client before the users of the registry, and so closes it after them. */
    private Quorate client() {
        return beans.getBean(Quorate.class);
    }

    /** A class of its own, because Spring Cloud is optional. */
    private static final class Factories {

        /** A customizer can give a factory a registry that is not a bean. */
        static void shareRegistry(Object bean, Consumer<CircuitBreakerRegistry> share) {
            if (bean instanceof Resilience4JCircuitBreakerFactory factory) {
                share.accept(factory.getCircuitBreakerRegistry());
            } else if (bean instanceof ReactiveResilience4JCircuitBreakerFactory factory) {
                share.accept(factory.getCircuitBreakerRegistry());
            }
        }
    }
}
