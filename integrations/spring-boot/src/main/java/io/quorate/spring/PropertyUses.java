package io.quorate.spring;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.annotation.Bean;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;

/** Finds the places where the beans of an application use properties. It reads their definitions and creates none. */
final class PropertyUses {

    private final ConfigurableListableBeanFactory beans;
    private final List<Validator> constraints;
    private final ApplicationConversionService conversion = new ApplicationConversionService();
    private final List<PropertyUse> uses = new CopyOnWriteArrayList<>(List.of(new LogLevels()));
    private final Map<String, Class<?>> declaredTypes = new LinkedHashMap<>();

    /** The prefixes of all beans with properties, each with whether such a bean existed before the imports. */
    private final Map<ConfigurationPropertyName, Boolean> prefixes = new HashMap<>();

    /**
     * Reads the bean definitions.
     *
     * @param constraints checks the constraints of a bean with {@code @Validated}
     */
    PropertyUses(ConfigurableListableBeanFactory beans, List<Validator> constraints) {
        this.beans = beans;
        this.constraints = constraints;
        ApplicationConversionService.addBeans(conversion, beans, ConfigurationPropertiesBinding.VALUE);
        for (String name : beans.getBeanDefinitionNames()) {
            Class<?> type = beans.getType(name, false);
            boolean isProxy = beans.containsBeanDefinition(ScopedProxyUtils.getTargetBeanName(name));
            if (type != null
                    && !isProxy
                    && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition) {
                declaredTypes.put(name, ClassUtils.getUserClass(type));
                add(name, ClassUtils.getUserClass(type), definition);
            }
        }
    }

    /** Adds the classes of the beans that exist by now, where a factory method declares only an interface. */
    void addActualTypes() {
        declaredTypes.forEach((name, declared) -> {
            Class<?> actual = beans.containsSingleton(name) ? AutoProxyUtils.determineTargetClass(beans, name) : null;
            if (actual != null && ClassUtils.getUserClass(actual) != declared && !isOfSpring(actual)) {
                addMembers(ClassUtils.getUserClass(actual), false, false);
            }
        });
        declaredTypes.clear();
    }

    List<PropertyUse> all() {
        return uses;
    }

    /** Returns whether a property belongs to a bean that was bound before the imports, such as the data source. */
    boolean isBoundEarly(ConfigurationPropertyName property) {
        return prefixes.entrySet().stream()
                .filter(prefix -> !prefix.getKey().isEmpty() && prefix.getKey().isAncestorOf(property))
                .max(Comparator.comparingInt(prefix -> prefix.getKey().getNumberOfElements()))
                .map(Map.Entry::getValue)
                .orElse(false);
    }

    private void add(String name, Class<?> type, RootBeanDefinition definition) {
        boolean isNeeded =
                (definition.isSingleton() && !definition.isLazyInit()) || "refresh".equals(definition.getScope());
        Method factory = definition.getResolvedFactoryMethod();
        if (factory != null && !isOfSpring(factory.getDeclaringClass())) {
            addParameters(factory, isNeeded);
        }
        if (!isOfSpring(type)) {
            addMembers(type, factory == null, isNeeded);
        }
        ConfigurationProperties annotation = beans.findAnnotationOnBean(name, ConfigurationProperties.class, false);
        if (annotation != null) {
            prefixes.merge(
                    RecordingSource.canonical(annotation.prefix()), beans.containsSingleton(name), Boolean::logicalOr);
            boolean isValueObject = definition.getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT;
            boolean isExact = isValueObject || (factory == null && hasDefaultConstructor(type));
            Supplier<Bindable<?>> target = () -> isValueObject ? Bindable.of(type) : Bindable.ofInstance(blank(type));
            uses.add(new BindingUse(
                    annotation,
                    target,
                    validators(name, type),
                    conversion,
                    isExact,
                    isNeeded && isExact && !isOfSpring(type)));
        }
    }

    /** Returns the validators that Spring Boot applies to a bean. */
    private List<Validator> validators(String name, Class<?> type) {
        List<Validator> validators = new ArrayList<>();
        if (beans.findAnnotationOnBean(name, Validated.class, false) != null) {
            constraints.forEach(validator -> validators.add(Validator.forInstanceOf(type, validator::validate)));
        }
        if (Validator.class.isAssignableFrom(type)) {
            validators.add(Validator.forInstanceOf(type, (bean, errors) -> ((Validator) bean).validate(bean, errors)));
        }
        if (beans.containsBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME)) {
            validators.add(beans.getBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME, Validator.class));
        }
        return validators;
    }

    private void addMembers(Class<?> type, boolean usesConstructor, boolean isNeeded) {
        try {
            ReflectionUtils.doWithFields(
                    type,
                    field -> addValue(
                            field,
                            type.getSimpleName() + "." + field.getName(),
                            () -> new TypeDescriptor(field),
                            isNeeded),
                    field -> !Modifier.isStatic(field.getModifiers()) && !type.isRecord());
            for (Constructor<?> constructor : type.getDeclaredConstructors()) {
                addParameters(constructor, isNeeded && usesConstructor && type.getDeclaredConstructors().length == 1);
            }
            // A method with @Bean counts only if its conditions have led to a bean definition.
            ReflectionUtils.doWithMethods(
                    type,
                    method -> addMethod(method, isNeeded),
                    ReflectionUtils.USER_DECLARED_METHODS.and(method -> !method.isAnnotationPresent(Bean.class)));
        } catch (IllegalStateException | IllegalArgumentException | TypeNotPresentException | LinkageError e) {
            // The class refers to an optional library that is absent.
        }
    }

    private void addMethod(Method method, boolean isNeeded) {
        addParameters(method, isNeeded && method.isAnnotationPresent(Autowired.class));
        if (method.getParameterCount() == 1) {
            addValue(method, where(method), () -> new TypeDescriptor(new MethodParameter(method, 0)), isNeeded);
        }
        MergedAnnotations.from(method).stream()
                .filter(annotation -> !Value.class.isAssignableFrom(annotation.getType()))
                .forEach(annotation -> annotation.asMap().forEach((attribute, value) -> {
                    for (Object element : value instanceof String[] many ? List.of(many) : List.of(value)) {
                        if (element instanceof String text && text.contains("${")) {
                            Optional<Consumer<String>> parser = AttributeParsers.of(annotation.getType(), attribute);
                            uses.add(new PlaceholderUse(
                                    where(method),
                                    text,
                                    TypeDescriptor.valueOf(String.class),
                                    parser.orElse(any -> {}),
                                    isNeeded && parser.isPresent(),
                                    beans));
                        }
                    }
                }));
    }

    private void addParameters(Executable executable, boolean isNeeded) {
        for (Parameter parameter : executable.getParameters()) {
            addValue(
                    parameter,
                    where(executable),
                    () -> new TypeDescriptor(MethodParameter.forParameter(parameter)),
                    isNeeded);
        }
    }

    private void addValue(AnnotatedElement element, String where, Supplier<TypeDescriptor> type, boolean isNeeded) {
        MergedAnnotation<Value> value = MergedAnnotations.from(element).get(Value.class);
        if (value.isPresent()) {
            uses.add(new PlaceholderUse(where, value.getString("value"), type.get(), any -> {}, isNeeded, beans));
        }
    }

    private static String where(Executable executable) {
        return executable.getDeclaringClass().getSimpleName()
                + (executable instanceof Method ? "." + executable.getName() : "");
    }

    private static boolean isOfSpring(Class<?> type) {
        return type.getName().startsWith("org.springframework.");
    }

    private static boolean hasDefaultConstructor(Class<?> type) {
        return Arrays.stream(type.getDeclaredConstructors())
                .anyMatch(constructor -> constructor.getParameterCount() == 0);
    }

    private static Object blank(Class<?> type) {
        return hasDefaultConstructor(type) ? BeanUtils.instantiateClass(type) : new SpringObjenesis().newInstance(type);
    }
}
