package io.quorate.spring.breaker;

import io.quorate.Quorate;
import io.quorate.breaker.internal.sharing.BreakerRegistry;
import io.quorate.internal.EscapingLogger;
import org.slf4j.Logger;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.core.env.Environment;

/**
 * Gives the properties below {@code quorate.breakers} to a client, before any other bean can ask it for a circuit
 * breaker. Thread-safe.
 */
final class BreakerConfigurer implements BeanPostProcessor {

    private static final Logger log = EscapingLogger.of(BreakerConfigurer.class);

    private final Environment environment;

    BreakerConfigurer(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        if (bean instanceof Quorate client) {
            configure(client);
        }
        return bean;
    }

    /** Applies the current properties, and returns them. The breakers keep their states. */
    synchronized BreakerProperties configure(Quorate client) {
        BreakerProperties properties = BreakerProperties.of(environment);
        BreakerRegistry.of(client).configure(properties);
        return properties;
    }

    /** Applies changed properties, unless one of them is invalid. */
    void refresh(Quorate client) {
        try {
            configure(client);
        } catch (BindException e) {
            log.error("The circuit breakers keep their options: correct the properties below quorate.breakers", e);
        }
    }
}
