package io.quorate.spring.internal.imports;

import io.quorate.spring.internal.trial.PropertyUses;
import io.quorate.spring.internal.trial.RecordingSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.aop.scope.ScopedProxyUtils;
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
 * Updates the beans whose imported properties have changed, in applications with Spring Cloud Context. It binds
 * {@code @ConfigurationProperties} beans with setters again, and replaces beans in the refresh scope.
 * {@link ConfigImports} calls it for one change at a time. As a post-processor, it remembers the values that a removed
 * key must restore.
 *
 * <p>Spring Cloud's own refresh touches all beans. In version 4 it keeps the value of a removed key, and in version 5
 * it loses the values that a {@code @Bean} method has set.
 */
final class BeanRefresh implements ConfigImports.Refresh, BeanPostProcessor, PriorityOrdered {

    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    private final Set<String> neverRefreshed;
    private final Map<String, OriginalValues> withSetters = new ConcurrentHashMap<>();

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
    public boolean mayRebind(String name, Class<?> type) {
        return !neverRefreshed.contains(name) && !neverRefreshed.contains(type.getName());
    }

    @Override
    public void onChange(Set<String> changed, Set<String> removed, Set<String> readers, Binder binder) {
        for (String name : new TreeSet<>(readers)) {
            OriginalValues originals = withSetters.get(name);
            if (originals != null) {
                beans.destroyBean(originals.bean());
                originals.restore(RecordingSource.canonical(removed), binder);
                beans.initializeBean(originals.bean(), name);
            }
        }
        // Spring Cloud would rebind all beans if the context were the source.
        context.publishEvent(new EnvironmentChangeEvent(this, changed));
        List<String> destroyed = withDependents(readers).stream()
                .filter(name -> PropertyUses.isInRefreshScope(beans, name))
                .filter(name -> beans.getBean(RefreshScope.class).refresh(name))
                .toList();
        // Spring Cloud would wait for the next call, so that a request would see the failure, and no rollout.
        destroyed.forEach(beans::getBean);
    }

    /** A bean in the refresh scope may have copied values from the beans that it depends on. */
    private Set<String> withDependents(Set<String> readers) {
        Set<String> all = new LinkedHashSet<>(readers);
        for (Deque<String> open = new ArrayDeque<>(readers); !open.isEmpty(); ) {
            String name = open.remove();
            Stream.of(name, ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name)
                    .flatMap(each -> Stream.of(beans.getDependentBeans(each)))
                    .filter(all::add)
                    .forEach(open::add);
        }
        return all;
    }
}
