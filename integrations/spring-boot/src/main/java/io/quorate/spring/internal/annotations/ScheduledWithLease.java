package io.quorate.spring.internal.annotations;

import io.micrometer.observation.ObservationRegistry;
import io.quorate.spring.internal.calls.ObservedMethod;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfiguration;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/** Lets a {@code @Scheduled} method have parameters for its leases. Treats all other methods as Spring does. */
final class ScheduledWithLease extends ScheduledAnnotationBeanPostProcessor {

    private final BeanFactory beans;

    ScheduledWithLease(BeanFactory beans) {
        this.beans = beans;
    }

    /** Replaces the bean of {@code @EnableScheduling}, but not one that the application has declared itself. */
    static void install(ConfigurableListableBeanFactory beans) {
        // The name of the bean differs between Spring 6 and 7.
        for (String name : beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, false, false)) {
            if (beans instanceof BeanDefinitionRegistry registry
                    && beans.containsBeanDefinition(name)
                    && beans.getBeanDefinition(name) instanceof AnnotatedBeanDefinition declared
                    && declared.getMetadata().getClassName().equals(SchedulingConfiguration.class.getName())) {
                RootBeanDefinition definition = new RootBeanDefinition(ScheduledWithLease.class);
                definition.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
                definition.setAutowireMode(AbstractBeanDefinition.AUTOWIRE_CONSTRUCTOR);
                registry.removeBeanDefinition(name);
                registry.registerBeanDefinition(name, definition);
            }
        }
    }

    @Override
    protected Runnable createRunnable(Object target, Method method, @Nullable String qualifier) {
        if (method.getParameterCount() == 0 || !MethodRules.isGuarded(method) || !MethodRules.takesOnlyLeases(method)) {
            return super.createRunnable(target, method, qualifier);
        }
        ObservedMethod observed = new ObservedMethod(target, method, beans);
        return new ScheduledMethodRunnable(target, method, qualifier, () -> ObservationRegistry.NOOP) {
            @Override
            public void run() {
                // The proxy fills in the leases.
                observed.call(new Object[getMethod().getParameterCount()]);
            }
        };
    }
}
