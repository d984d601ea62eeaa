package io.quorate.spring.internal.trial;

import io.quorate.spring.internal.bytecode.CodeEffects;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the properties that a singleton properties bean reads beside its own while Spring creates it: those of other
 * properties beans, and those that it looks up in the environment. Its copies stay as they are, so the status must name
 * their keys. A bean that only holds a reference copies nothing. Thread-safe.
 */
public final class CopiedValues {

    private final ConfigurableListableBeanFactory beans;

    /** The classes of the properties beans, by their names. */
    private final Map<String, Class<?>> sources = new ConcurrentHashMap<>();

    /** By the name of a properties bean, the advice about a bean that copies from it. */
    private final Map<String, String> copied = new ConcurrentHashMap<>();

    /** By the advice about a bean, the names that it has looked up. */
    private final Map<String, Lookups> lookups = new ConcurrentHashMap<>();

    private record Initialization(Thread thread, Lookups lookups) {}

    private final Map<String, Initialization> running = new ConcurrentHashMap<>();

    CopiedValues(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    void addSource(String name, Class<?> type) {
        sources.put(name, type);
    }

    /** Records the lookups of this thread until {@link #onInitialized}, for a bean that does not follow changes. */
    void onInitializing(String name, String advice) {
        running.put(
                name,
                new Initialization(Thread.currentThread(), lookups.computeIfAbsent(advice, any -> new Lookups())));
    }

    /** Receives each name that the application looks up in an import, on the thread of that lookup. */
    public void onLookup(String property) {
        running.forEach((name, each) -> {
            if (each.thread().equals(Thread.currentThread()) && beans.isCurrentlyInCreation(name)) {
                each.lookups().add(property);
            }
        });
    }

    /**
     * Finds the beans from which a bean's factory method, constructors, setters and callbacks may have copied values.
     */
    void onInitialized(String name, Object bean, Class<?> type, CodeOrigin origin) {
        running.remove(name);
        BeanDefinition definition = beans.getMergedBeanDefinition(name);
        Method factory = definition instanceof RootBeanDefinition root ? root.getResolvedFactoryMethod() : null;
        Stream<Executable> own = PlainClasses.membersOf(type)
                .filter(member ->
                        PlainClasses.runsAtCreation(member) || member.getName().equals(definition.getInitMethodName()));
        CodeEffects code = CodeEffects.of(type, origin, Stream.concat(own, Stream.ofNullable(factory)));
        List<String> direct = Stream.of(beans.getDependenciesForBean(name))
                .filter(each -> !each.equals(definition.getFactoryBeanName()))
                .toList();
        Set<String> reachable = withDependencies(direct.stream());
        Set<String> hidden = withDependencies(behindOpaqueCalls(direct, bean, type, code));
        boolean findsBeans = code.used().stream()
                .anyMatch(
                        each -> BeanFactory.class.isAssignableFrom(each) || ObjectFactory.class.isAssignableFrom(each));
        sources.forEach((source, sourceType) -> {
            boolean isUsed =
                    code.used().stream().anyMatch(each -> each != Object.class && each.isAssignableFrom(sourceType));
            if (!source.equals(name)
                    && (hidden.contains(source) || (isUsed && (findsBeans || reachable.contains(source))))) {
                copied.put(
                        source,
                        type.getSimpleName() + " copies values from " + sourceType.getSimpleName() + "; give "
                                + type.getSimpleName() + " @RefreshScope, or call the getter each time");
            }
        });
    }

    /** Returns the dependencies that unreadable code may use: all but those that the bean holds in other fields. */
    private Stream<String> behindOpaqueCalls(List<String> dependencies, Object bean, Class<?> type, CodeEffects code) {
        if (code.opaque().stream().noneMatch(PlainClasses::isInjected)) {
            return Stream.empty();
        }
        Set<Object> held = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Field field : PlainClasses.fieldsOf(type)) {
            if (!code.opaque().contains(field)) {
                held.add(ReflectionUtils.getField(field, bean));
            }
        }
        return dependencies.stream()
                .filter(each -> !beans.containsSingleton(each) || !held.contains(beans.getSingleton(each)));
    }

    private Set<String> withDependencies(Stream<String> names) {
        Set<String> all = new HashSet<>();
        for (List<String> added = names.filter(all::add).toList(); !added.isEmpty(); ) {
            added = added.stream()
                    .flatMap(each -> Stream.concat(
                            Stream.of(beans.getDependenciesForBean(each)),
                            Stream.of(ScopedProxyUtils.getTargetBeanName(each)).filter(beans::containsBeanDefinition)))
                    .filter(all::add)
                    .toList();
        }
        return all;
    }

    /** Returns the advice about a bean that has copied values from a properties bean. */
    Optional<String> adviceForBean(String source) {
        return Optional.ofNullable(copied.get(source));
    }

    /** Returns the advice about a bean that has looked up a property, and does not follow changes. */
    public Optional<String> adviceForLookup(String property) {
        return lookups.entrySet().stream()
                .filter(each -> each.getValue().find(property))
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
