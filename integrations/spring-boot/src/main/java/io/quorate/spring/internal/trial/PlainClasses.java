package io.quorate.spring.internal.trial;

import static io.quorate.spring.internal.trial.PropertiesClass.hasAnnotation;

import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.ResolvableType;

/**
 * Decides whether we know that the refresh of a bean equals a restart. We do for a bean that the refresh replaces, and
 * for a <i>plain</i> class, if they have no static state. A plain class has no init callback, and no state beside its
 * properties. Loggers, constants and injected beans are no state.
 *
 * <p>The methods return a <i>doubt</i>: the reason why a bean may keep an old value, and the way out.
 */
record PlainClasses(CodeOrigin origin) {

    private static final String USE_SCOPE = "; give it @RefreshScope";

    /**
     * Returns the doubt about a bean that a refresh replaces. The binder fills the nested objects only if it is bound.
     */
    Optional<String> doubtAboutNewObject(Class<?> type, boolean isBound) {
        return guarded(type, () -> {
            PropertiesClass root = new PropertiesClass(type, origin);
            return (isBound ? root.withNested(field -> !root.isInjected(field)) : List.of(root))
                    .stream()
                            .filter(each -> origin.includes(each.type()))
                            .filter(this::hasStaticState)
                            .findFirst()
                            .map(each -> each.type().getSimpleName()
                                    + " has or changes static state; keep its values in instance fields");
        });
    }

    /** Returns the doubt about a bean that a refresh binds again. */
    Optional<String> doubtAboutRebinding(Class<?> type, boolean hasInitMethod) {
        return doubtAboutNewObject(type, true)
                .or(() -> guarded(type, () -> {
                    PropertiesClass root = new PropertiesClass(type, origin);
                    return hasInitMethod || hasInitCallback(root)
                            ? Optional.of(type.getSimpleName() + " has an init callback" + USE_SCOPE)
                            : stateIn(root, new HashSet<>())
                                    .map(field -> type.getSimpleName() + " keeps state in "
                                            + field.getDeclaringClass().getSimpleName() + "." + field.getName()
                                            + USE_SCOPE);
                }));
    }

    /**
     * Returns the doubt about a plain class whose stale values a refresh cannot remove, because no new object is like
     * it.
     */
    Optional<String> doubtAboutCollecting(Class<?> type) {
        return guarded(type, () -> {
            PropertiesClass root = new PropertiesClass(type, origin);
            return root.withNested(field -> !root.isInjected(field)).stream()
                    .flatMap(each -> Contents.fieldsOf(each.type()).stream().filter(each::isAddedToBySetter))
                    .findFirst()
                    .map(field -> type.getSimpleName() + " collects values in " + field.getName() + USE_SCOPE);
        });
    }

    private static Optional<String> guarded(Class<?> type, Supplier<Optional<String>> search) {
        try {
            return search.get();
        } catch (IllegalStateException | TypeNotPresentException | LinkageError e) {
            return Optional.of(type.getName() + " refers to a class that cannot be loaded; add that class");
        }
    }

    private boolean hasStaticState(PropertiesClass type) {
        return StaticState.isDeclaredBy(type.type(), origin)
                || type.members()
                        .filter(PlainClasses::receivesValues)
                        .anyMatch(method -> type.footprintOf(method).changesStaticState());
    }

    static boolean receivesValues(Executable member) {
        return !(member instanceof Method)
                || PropertiesClass.isSetter(member)
                || member.getName().equals("afterPropertiesSet")
                || hasAnnotation(member, "PostConstruct", "Value", "Autowired");
    }

    private static boolean hasInitCallback(PropertiesClass type) {
        return InitializingBean.class.isAssignableFrom(type.type())
                || SmartInitializingSingleton.class.isAssignableFrom(type.type())
                || type.methods().anyMatch(method -> hasAnnotation(method, "PostConstruct"));
    }

    /**
     * Searches the objects that a refresh changes in place. The binder creates the elements of lists and maps again.
     */
    private Optional<Field> stateIn(PropertiesClass type, Set<Class<?>> visited) {
        if (!visited.add(type.type())) {
            return Optional.empty();
        }
        return Contents.fieldsOf(type.type()).stream()
                .filter(field -> !StaticState.isLogger(field) && !type.isInjected(field))
                .flatMap(field -> {
                    Class<?> nested =
                            ResolvableType.forField(field, type.type()).toClass();
                    if (!isProperty(field, type) && !isConstant(field) && !type.isUnmodifiable(field)) {
                        return Stream.of(field);
                    }
                    if (writersOf(field, type).anyMatch(method -> !PropertiesClass.sets(method, field.getName()))) {
                        return Stream.of(field);
                    }
                    return origin.includes(nested) && PropertyUses.hasDefaultConstructor(nested)
                            ? stateIn(new PropertiesClass(nested, origin), visited).stream()
                            : Stream.<Field>empty();
                })
                .findFirst();
    }

    /** Returns the methods that change a field and that Spring or a reader may call, unlike a builder's methods. */
    private static Stream<Method> writersOf(Field field, PropertiesClass type) {
        return type.methods()
                .filter(method -> PropertiesClass.isSetter(method)
                        || !method.getReturnType().isAssignableFrom(type.type()))
                .filter(method -> isChangedBy(method, field, type));
    }

    /** Many methods read one collection while they fill another, so only for a setter does that count as a change. */
    private static boolean isChangedBy(Method method, Field field, PropertiesClass type) {
        return type.footprintOf(method).changed().contains(field)
                && (PropertiesClass.isSetter(method)
                        || !Footprint.isContainer(field.getType())
                        || type.footprintOf(method).assigned().contains(field));
    }

    /** Without a setter, the binder can only fill a collection or a nested object. */
    private static boolean isProperty(Field field, PropertiesClass type) {
        return type.hasSetter(field)
                || (type.getterOf(field.getName()).isPresent() && !LibraryObjects.isSimple(field.getType()));
    }

    private static boolean isConstant(Field field) {
        Class<?> type = field.getType();
        return Modifier.isFinal(field.getModifiers())
                && (LibraryObjects.isSimple(type)
                        || type == Pattern.class
                        || type == DateTimeFormatter.class
                        || type.isRecord());
    }
}
