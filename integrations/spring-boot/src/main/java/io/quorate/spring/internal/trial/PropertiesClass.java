package io.quorate.spring.internal.trial;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.beans.factory.Aware;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** One of the application's classes that Spring gives values to, with its accessors and their code. Thread-safe. */
final class PropertiesClass {

    private static final String[] INJECTIONS = {"Autowired", "Inject", "Resource", "Value"};

    private final Class<?> type;
    private final CodeOrigin origin;
    private final Footprint.Finder finder;
    private final Map<Executable, Footprint> footprints = new ConcurrentHashMap<>();

    PropertiesClass(Class<?> type, CodeOrigin origin) {
        this.type = type;
        this.origin = origin;
        this.finder = new Footprint.Finder(type, origin);
    }

    Class<?> type() {
        return type;
    }

    Footprint footprintOf(Executable method) {
        return footprints.computeIfAbsent(method, finder::of);
    }

    /** Returns the constructors and instance methods that the programmer has written. */
    Stream<Executable> members() {
        return MethodCode.membersOf(type)
                .filter(each -> !each.isSynthetic() && !Modifier.isStatic(each.getModifiers()));
    }

    Stream<Method> methods() {
        return members().filter(Method.class::isInstance).map(Method.class::cast);
    }

    static boolean isSetter(Executable method) {
        return method instanceof Method && method.getName().startsWith("set") && method.getParameterCount() == 1;
    }

    /**
     * Returns whether a method is the setter of a property, in any spelling. Kotlin's {@code isOn} has {@code setOn}.
     */
    static boolean sets(Executable method, String property) {
        return isSetter(method)
                && (uniform(method.getName()).equals("set" + uniform(property))
                        || uniform(method.getName()).equals(uniform(property).replaceFirst("^is", "set")));
    }

    /** Returns whether a field is final, and holds an unmodifiable collection or map. */
    boolean isUnmodifiable(Field field) {
        return finder.isUnmodifiable(field);
    }

    boolean hasSetter(Field field) {
        return methods().anyMatch(method -> sets(method, field.getName()));
    }

    /** Returns whether the setter of a collection or a map adds to it, and keeps what it has held before. */
    boolean isAddedToBySetter(Field field) {
        return methods()
                .filter(method -> sets(method, field.getName()))
                .map(this::footprintOf)
                .anyMatch(code ->
                        code.changed().contains(field) && !code.assigned().contains(field) && !code.clears());
    }

    Optional<Method> getterOf(String property) {
        return methods()
                .filter(method -> method.getParameterCount() == 0)
                .filter(method -> Stream.of("get", "is")
                        .anyMatch(verb -> uniform(method.getName()).equals(verb + uniform(property))))
                .findFirst();
    }

    Optional<Field> fieldOf(String property) {
        return Contents.fieldsOf(type).stream()
                .filter(field -> uniform(field.getName()).equals(uniform(property)))
                .findFirst();
    }

    private static String uniform(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }

    /** Compares simple names, because the annotations are optional and exist in {@code jakarta} and {@code javax}. */
    static boolean hasAnnotation(AnnotatedElement element, String... names) {
        return Stream.of(element.getAnnotations())
                .anyMatch(each -> List.of(names).contains(each.annotationType().getSimpleName()));
    }

    /** Returns whether a field gets its value from an annotation, the constructor, or an {@link Aware} callback. */
    boolean isInjected(Field field) {
        return hasAnnotation(field, INJECTIONS)
                || (!LibraryObjects.isSimple(field.getType())
                        && members()
                                .filter(member -> member instanceof Method method
                                        ? injects(method)
                                                && footprintOf(method)
                                                        .assigned()
                                                        .contains(field)
                                        : !hasSetter(field))
                                .flatMap(member -> Stream.of(member.getParameterTypes()))
                                .anyMatch(field.getType()::isAssignableFrom));
    }

    private boolean injects(Method method) {
        return hasAnnotation(method, INJECTIONS)
                || ClassUtils.getAllInterfacesForClassAsSet(type).stream()
                        .filter(Aware.class::isAssignableFrom)
                        .anyMatch(aware -> ClassUtils.hasMethod(aware, method.getName(), method.getParameterTypes()));
    }

    /**
     * Returns this class and the application's classes that the binder can reach from it, also in lists and maps.
     *
     * @param isFollowed chooses among the fields of this class
     */
    List<PropertiesClass> withNested(Predicate<Field> isFollowed) {
        Map<Class<?>, PropertiesClass> found = new LinkedHashMap<>();
        addNested(found, isFollowed);
        return List.copyOf(found.values());
    }

    private void addNested(Map<Class<?>, PropertiesClass> found, Predicate<Field> isFollowed) {
        if (origin.includes(type) && found.putIfAbsent(type, this) == null) {
            Contents.fieldsOf(type).stream()
                    .filter(isFollowed)
                    .map(field -> LibraryObjects.elementOf(ResolvableType.forField(field, type)))
                    .forEach(nested -> new PropertiesClass(nested, origin).addNested(found, any -> true));
        }
    }
}
