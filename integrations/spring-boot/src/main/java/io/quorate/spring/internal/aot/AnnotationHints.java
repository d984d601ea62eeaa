package io.quorate.spring.internal.aot;

import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.spring.internal.annotations.AnnotatedMethods;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Registers the reflection for {@link Locked}, {@link LeaderOnly} and {@link ClusterScheduled} in a native image.
 *
 * <p>An image may hide the methods of a class without hints, and they would then run unguarded. A {@code @Bean} method
 * that returns an interface does not show its class, so the search covers the whole class path.
 */
final class AnnotationHints {

    private static final Pattern MEMBER = Pattern.compile("(\\p{javaJavaIdentifierPart}+)");
    private static final Pattern BEAN = Pattern.compile("@(\\w+|'[^']+')");
    private static final Pattern TYPE = Pattern.compile("(?:T\\(|new )\\s*([\\w.$]+)");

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
                if (locked != null) {
                    registerLockName(
                            NativeHints.environmentOf(beans).resolvePlaceholders(locked.value()), type, method);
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

    private void registerLockName(String template, Class<?> type, Method method) {
        if (!template.contains("#{")) {
            return;
        }
        Set<String> members = find(MEMBER, template)
                .flatMap(word ->
                        Stream.of(word, "get" + StringUtils.capitalize(word), "is" + StringUtils.capitalize(word)))
                .collect(Collectors.toSet());
        List<ResolvableType> roots = new ArrayList<>(List.of(ResolvableType.forClass(String.class)));
        for (int i = 0; i < method.getParameterCount(); i++) {
            roots.add(ResolvableType.forMethodParameter(method, i, type));
        }
        find(BEAN, template)
                .map(name -> name.replace("'", ""))
                .filter(beans::containsBean)
                .forEach(name -> roots.add(ResolvableType.forClass(beans.getType(name, false))));
        find(TYPE, template)
                .flatMap(name -> classes.load(name.contains(".") ? name : "java.lang." + name).stream())
                .forEach(named -> {
                    hints.reflection().registerType(named, MemberCategory.INVOKE_PUBLIC_CONSTRUCTORS);
                    roots.add(ResolvableType.forClass(named));
                });
        Set<Type> seen = new HashSet<>();
        roots.forEach(root -> registerMembers(root, members, seen));
    }

    /** Registers the members that an expression names, in a type and in the types that these members return. */
    private void registerMembers(ResolvableType generic, Set<String> members, Set<Type> seen) {
        Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(generic.toClass());
        List<ResolvableType> next = new ArrayList<>();
        if (seen.add(type)) {
            if (type.isRecord()) {
                // LockName checks that each component has a toString().
                new BindingReflectionHintsRegistrar().registerReflectionHints(hints.reflection(), type);
            }
            for (Method method : type.getMethods()) {
                if (members.contains(method.getName())) {
                    hints.reflection().registerType(type).registerMethod(method, ExecutableMode.INVOKE);
                    next.add(ResolvableType.forMethodReturnType(method, type));
                }
            }
            for (Field field : type.getFields()) {
                if (members.contains(field.getName())) {
                    hints.reflection().registerType(type).registerField(field);
                    next.add(ResolvableType.forField(field, type));
                }
            }
            if (type.isSealed()) {
                Stream.of(type.getPermittedSubclasses())
                        .map(ResolvableType::forClass)
                        .forEach(next::add);
            }
            next.add(generic.getComponentType());
        }
        if (seen.add(generic.getType())) {
            next.addAll(List.of(generic.getGenerics()));
        }
        next.forEach(each -> registerMembers(each, members, seen));
    }

    private static Stream<String> find(Pattern pattern, String template) {
        return pattern.matcher(template).results().map(match -> match.group(1));
    }
}
