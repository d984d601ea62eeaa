package io.quorate.spring.internal.trial;

import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ReflectionUtils;

/**
 * Takes back what the setters and constructors of one properties class do to other classes during a check. The check
 * must call them, because they may validate. Afterwards, it calls them again on a new object with the values in use,
 * which reaches any library. It then puts back the {@linkplain StaticValues static values} that their code shows it to
 * change, which is exact even if the application has never called the setter.
 */
final class CheckEffects {

    /** Those of the class and its nested classes whose setters or constructors may have effects. */
    private final List<PropertiesClass> classes;

    private final CodeOrigin origin;
    private final Lock refreshing;

    /** The properties with which Spring has last bound the bean; null before that. */
    private volatile @Nullable ConfigurableEnvironment inUse;

    /** The lock keeps a refresh from changing a value between its saving and its return. */
    CheckEffects(Class<?> type, CodeOrigin origin, Lock refreshing) {
        this.origin = origin;
        this.refreshing = refreshing;
        this.classes = withEffects(new PropertiesClass(type, origin));
    }

    private static List<PropertiesClass> withEffects(PropertiesClass root) {
        try {
            return root.withNested(any -> true).stream()
                    .filter(each -> each.members()
                            .filter(member -> !(member instanceof Method) || PropertiesClass.isSetter(member))
                            .map(each::footprintOf)
                            .anyMatch(code -> code.callsOut() || code.changesStaticState()))
                    .toList();
        } catch (IllegalStateException | TypeNotPresentException | LinkageError e) {
            // The class refers to an optional library that is absent.
            return List.of();
        }
    }

    void onBound(ConfigurableEnvironment environment) {
        if (!classes.isEmpty()) {
            inUse = RecordingSource.copy(environment, UnaryOperator.identity());
        }
    }

    /** Binds a new object, and reports each property just before its setter is called. */
    interface Binding<T> {
        T bind(Consumer<ConfigurationPropertyName> beforeSetter);
    }

    /** Creates an object of the class, and takes back what its constructor has done to static fields. */
    Object create(Supplier<Object> constructor) {
        StaticValues saved = new StaticValues(Map.of());
        try {
            saveForConstructors(saved);
            return constructor.get();
        } finally {
            saved.restore();
        }
    }

    /**
     * Runs the binding of a check, and takes back its effects.
     *
     * @param blank returns an object with the defaults, if the class has setters
     * @param again binds another new object to an environment
     */
    <T> T undoneAfter(Map<String, Object> systemProperties, Binding<T> check, Supplier<?> blank, Replay again) {
        if (classes.isEmpty()) {
            return check.bind(any -> {});
        }
        StaticValues saved = new StaticValues(systemProperties);
        Set<ConfigurationPropertyName> tried = new HashSet<>();
        Consumer<ConfigurationPropertyName> save = name -> saveForSetters(name, saved);
        refreshing.lock();
        try {
            saveForConstructors(saved);
            return check.bind(save.andThen(tried::add));
        } finally {
            try {
                replay(tried, blank, again, save);
            } finally {
                saved.restore();
                refreshing.unlock();
            }
        }
    }

    /** Binds a new object to an environment, and reports each property just before its setter is called. */
    interface Replay {
        void bind(ConfigurableEnvironment environment, Consumer<ConfigurationPropertyName> beforeSetter);
    }

    private void replay(
            Set<ConfigurationPropertyName> tried,
            Supplier<?> blank,
            Replay again,
            Consumer<ConfigurationPropertyName> save) {
        ConfigurableEnvironment environment = inUse;
        Set<ConfigurationPropertyName> unset = new HashSet<>(tried);
        if (environment != null) {
            ignoringFailure(() -> again.bind(environment, save.andThen(unset::remove)));
        }
        if (!unset.isEmpty()) {
            ignoringFailure(() -> {
                Object defaults = blank.get();
                unset.forEach(name -> ignoringFailure(() -> setDefault(defaults, name, 0)));
            });
            if (environment != null) {
                // A setter may pass on several values at once, and the new object had only the defaults of the others.
                ignoringFailure(() -> again.bind(environment, save));
            }
        }
    }

    /** Calls a setter that calls out with the value that its object already has. The name is relative to the prefix. */
    private void setDefault(Object owner, ConfigurationPropertyName name, int depth) {
        PropertiesClass type = classes.stream()
                .filter(each -> each.type() == owner.getClass())
                .findFirst()
                .orElseGet(() -> new PropertiesClass(owner.getClass(), origin));
        String property = name.getElement(depth, ConfigurationPropertyName.Form.UNIFORM);
        Object value = type.getterOf(property)
                .filter(Method::trySetAccessible)
                .map(getter -> ReflectionUtils.invokeMethod(getter, owner))
                .or(() -> type.fieldOf(property).map(field -> ReflectionUtils.getField(field, owner)))
                .orElse(null);
        if (depth < name.getNumberOfElements() - 1) {
            if (value != null && origin.includes(value.getClass())) {
                setDefault(value, name, depth + 1);
            }
            return;
        }
        type.methods()
                .filter(method -> PropertiesClass.sets(method, property) && method.trySetAccessible())
                .findFirst()
                .filter(setter -> type.footprintOf(setter).callsOut())
                .ifPresent(setter -> ReflectionUtils.invokeMethod(setter, owner, new Object[] {value}));
    }

    private static void ignoringFailure(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            // A setter may refuse its default, or need a bean that the new object lacks.
        }
    }

    private void saveForConstructors(StaticValues saved) {
        classes.forEach(type -> save(type, type.members().filter(each -> !(each instanceof Method)), saved));
    }

    private void saveForSetters(ConfigurationPropertyName name, StaticValues saved) {
        String property = name.getLastElement(ConfigurationPropertyName.Form.UNIFORM);
        classes.forEach(type -> save(type, type.members().filter(each -> PropertiesClass.sets(each, property)), saved));
    }

    private static void save(PropertiesClass type, Stream<Executable> members, StaticValues saved) {
        members.map(type::footprintOf).forEach(saved::save);
    }
}
