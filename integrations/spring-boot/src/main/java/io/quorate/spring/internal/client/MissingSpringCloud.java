package io.quorate.spring.internal.client;

import java.util.Map;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** Reports properties that have no effect, because the application lacks {@code quorate-spring-cloud}. */
final class MissingSpringCloud implements SmartInitializingSingleton {

    private static final String MODULE = "io.quorate.spring.cloud.QuorateDiscoveryAutoConfiguration";
    private static final String CLIENT = "org.springframework.cloud.client.discovery.DiscoveryClient";
    private static final String PREFIX = "quorate.discovery";

    private final ApplicationContext context;
    private final Binder properties;

    MissingSpringCloud(ApplicationContext context) {
        this.context = context;
        this.properties = Binder.get(context.getEnvironment());
    }

    @Override
    public void afterSingletonsInstantiated() {
        ClassLoader loader = context.getClassLoader();
        boolean complete = ClassUtils.isPresent(CLIENT, loader) && ClassUtils.isPresent(MODULE, loader);
        if (!complete && isEnabled("spring.cloud.discovery") && isSet(PREFIX) && isEnabled(PREFIX)) {
            throw new StartException(
                    "A property below " + PREFIX + " is set, but the class path has no Quorate for Spring Cloud.",
                    "Add io.quorate:quorate-spring-cloud and org.springframework.cloud:spring-cloud-starter,"
                            + " or set " + PREFIX + ".enabled=false.",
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
