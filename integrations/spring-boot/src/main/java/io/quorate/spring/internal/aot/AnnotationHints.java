package io.quorate.spring.internal.aot;

import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.spring.internal.annotations.AnnotatedMethods;
import java.lang.reflect.Method;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/**
 * Registers the reflection for {@link Locked}, {@link LeaderOnly} and {@link ClusterScheduled} in a native image.
 *
 * <p>An image may hide the methods of a class without hints, and they would then run unguarded. A {@code @Bean} method
 * that returns an interface does not show its class, so the search covers the whole class path.
 */
final class AnnotationHints {

    private final ConfigurableListableBeanFactory beans;
    private final ClassFiles classes;
    private final RuntimeHints hints;

    AnnotationHints(ConfigurableListableBeanFactory beans, ClassFiles classes, RuntimeHints hints) {
        this.beans = beans;
        this.classes = classes;
        this.hints = hints;
    }

    /** Registers the annotated classes, and those of the given classes that inherit an annotation. */
    void register(Set<Class<?>> beanClasses) {
        // Spring converts the zone of a job by reflection.
        hints.reflection()
                .registerMethod(ClassUtils.getMethod(ZoneId.class, "of", String.class), ExecutableMode.INVOKE);
        Set<Class<?>> types = new HashSet<>(beanClasses);
        types.addAll(classes.mentioning(List.of(Locked.class, LeaderOnly.class, ClusterScheduled.class)));
        AnnotatedMethods methods = beans.getBean(AnnotatedMethods.class);
        for (Class<?> type : types) {
            if (type.isAnnotation()) {
                registerMethods(type);
                hints.proxies().registerJdkProxy(type);
            }
            for (Method method : methods.ofLoadable(type)) {
                registerMethods(type);
                Locked locked = AnnotatedElementUtils.findMergedAnnotation(method, Locked.class);
                if (locked != null
                        && NativeHints.environmentOf(beans)
                                .resolvePlaceholders(locked.value())
                                .contains("#{")) {
                    // The name of the lock may read the properties of an argument.
                    new BindingReflectionHintsRegistrar()
                            .registerReflectionHints(hints.reflection(), method.getGenericParameterTypes());
                }
            }
        }
    }

    /** Registers all methods, because a proxy forwards each by reflection, and a base class may have the fallback. */
    private void registerMethods(@Nullable Class<?> type) {
        if (type != null && type != Object.class) {
            hints.reflection().registerType(type, MemberCategory.INVOKE_DECLARED_METHODS);
            registerMethods(type.getSuperclass());
            Stream.of(type.getInterfaces()).forEach(this::registerMethods);
        }
    }
}
