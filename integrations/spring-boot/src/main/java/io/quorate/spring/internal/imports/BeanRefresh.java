package io.quorate.spring.internal.imports;

import static java.util.Objects.requireNonNull;

import io.quorate.spring.internal.trial.RecordingSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.StringUtils;

/**
 * Updates the beans after imported properties have changed, in applications with Spring Cloud Context. Like Spring
 * Cloud, it binds all {@code @ConfigurationProperties} beans with setters again, and replaces the whole refresh scope.
 * {@link ConfigImports} calls it for one change at a time. As a post-processor, it remembers the values that a removed
 * key must restore.
 *
 * <p>It does not use Spring Cloud's binding. Version 4 keeps the value of a removed key, and version 5 loses the values
 * that a {@code @Bean} method has set.
 */
final class BeanRefresh implements ConfigImports.Refresh, BeanPostProcessor, PriorityOrdered {

    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    private final Set<String> neverRefreshed;
    private final Map<String, OriginalValues> withSetters = new ConcurrentHashMap<>();

    /** The names of those beans, in the order of their creation. */
    private final Set<String> bound = new CopyOnWriteArraySet<>();

    /** The names of the beans in the refresh scope that have ever existed. */
    private final Set<String> scoped = new CopyOnWriteArraySet<>();

    BeanRefresh(ConfigurableApplicationContext context) {
        this.context = context;
        this.beans = context.getBeanFactory();
        this.neverRefreshed = StringUtils.commaDelimitedListToSet(context.getEnvironment()
                .getProperty("spring.cloud.refresh.never-refreshable", "com.zaxxer.hikari.HikariDataSource"));
    }

    /** Runs before Spring Boot binds a bean. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        ConfigurationPropertiesBean properties = beans.containsBeanDefinition(name)
                        && beans.getMergedBeanDefinition(name).isSingleton()
                        && mayRebind(name, bean.getClass())
                ? ConfigurationPropertiesBean.get(context, bean, name)
                : null;
        if (properties != null && properties.asBindTarget().getBindMethod() != BindMethod.VALUE_OBJECT) {
            OriginalValues originals = withSetters.computeIfAbsent(
                    name,
                    any -> new OriginalValues(bean, properties.getAnnotation().prefix(), properties.asBindTarget()));
            context.getEnvironment().getPropertySources().stream()
                    .flatMap(source -> RecordingSource.imported(source).stream())
                    .forEach(property -> originals.remember(RecordingSource.canonical(property)));
        }
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (withSetters.containsKey(name)) {
            bound.add(name);
        } else if (beans.containsBeanDefinition(name)
                && "refresh".equals(beans.getMergedBeanDefinition(name).getScope())) {
            scoped.add(name);
        }
        return bean;
    }

    @Override
    public boolean mayRebind(String name, Class<?> type) {
        return !neverRefreshed.contains(name) && !neverRefreshed.contains(type.getName());
    }

    @Override
    public void onChange(Set<String> changed, Set<String> removed, Binder binder) {
        // The order of creation binds a bean after those that it depends on.
        for (String name : bound) {
            OriginalValues originals = requireNonNull(withSetters.get(name));
            beans.destroyBean(originals.bean());
            originals.restore(RecordingSource.canonical(removed), binder);
            beans.initializeBean(originals.bean(), name);
        }
        // Spring Cloud would bind the beans a second time if the context were the source.
        context.publishEvent(new EnvironmentChangeEvent(this, changed));
        try {
            beans.getBeanProvider(RefreshScope.class).ifAvailable(RefreshScope::refreshAll);
        } finally {
            createScopedBeans();
        }
    }

    /**
     * Creates the beans of the refresh scope again, and throws the first failure at the end. Spring Cloud would wait
     * for the next call. Until then their {@code @Scheduled} methods would not run, and no rollout would see a failure.
     */
    private void createScopedBeans() {
        List<BeansException> failures = new ArrayList<>();
        for (String name : scoped) {
            try {
                beans.getBean(name);
            } catch (BeansException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }
}
