package io.quorate.spring.internal.trial;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Finds out whether a properties class has a static field that can keep a value. The check of an import must not call
 * the setters or constructors of such a class, because the application would then use a value that is never published.
 *
 * <p>It looks at the fields of the class, of its superclasses, and of the application's classes that it has as
 * properties. Kotlin stores the properties of a companion in such fields. It reads no code. {@link CheckEffects} covers
 * a setter that writes to another class.
 */
final class StaticState {

    /** Applications often omit {@code final} on a logger. */
    private static final Set<String> LOGGERS = Set.of(
            "java.lang.System$Logger",
            "java.util.logging.Logger",
            "org.apache.commons.logging.Log",
            "org.apache.logging.log4j.Logger",
            "org.slf4j.Logger");

    private final CodeOrigin application;

    /** The classes and objects that the search has visited. Both may refer to themselves. */
    private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());

    private StaticState(CodeOrigin application) {
        this.application = application;
    }

    /** Returns whether a class has such a field, or whether its fields cannot be read. May initialize the class. */
    static boolean isIn(Class<?> type, CodeOrigin application) {
        try {
            return new StaticState(application).isIn(type);
        } catch (LinkageError | TypeNotPresentException e) {
            return true;
        }
    }

    /** Looks only at the static fields of a class and of its superclasses. May initialize the class. */
    static boolean isDeclaredBy(Class<?> type, CodeOrigin application) {
        StaticState search = new StaticState(application);
        return fieldsOf(type)
                .anyMatch(field -> Modifier.isStatic(field.getModifiers()) && search.canChange(field, null));
    }

    static boolean isLogger(Field field) {
        return LOGGERS.contains(field.getType().getName());
    }

    private boolean isIn(Class<?> type) {
        return application.includes(type)
                && visited.add(type)
                && fieldsOf(type)
                        .anyMatch(field -> Modifier.isStatic(field.getModifiers())
                                ? canChange(field, null)
                                : isIn(LibraryObjects.elementOf(ResolvableType.forField(field, type))));
    }

    private boolean canChange(Field field, @Nullable Object owner) {
        if (!Modifier.isFinal(field.getModifiers())) {
            return !isLogger(field);
        }
        Object value = field.trySetAccessible() ? ReflectionUtils.getField(field, owner) : null;
        return value != null && visited.add(value) && canChange(value);
    }

    private boolean canChange(Object value) {
        Class<?> type = value.getClass();
        if (application.includes(type)) {
            return fieldsOf(type)
                    .anyMatch(field -> !Modifier.isStatic(field.getModifiers()) && canChange(field, value));
        }
        if (value instanceof Map<?, ?> || value instanceof Collection<?>) {
            // The JDK's public collections are modifiable. List.of and the unmodifiable views return hidden classes.
            return type.getPackageName().startsWith("java.util")
                    && (Modifier.isPublic(type.getModifiers())
                            || type.getSimpleName().startsWith("Synchronized")
                            || type.getSimpleName().equals("SetFromMap"));
        }
        return type.getPackageName().equals("java.util.concurrent.atomic");
    }

    /** Omits the fields that a compiler or a coverage tool has added. */
    private static Stream<Field> fieldsOf(Class<?> type) {
        return Stream.<Class<?>>iterate(type, each -> each != null, Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getDeclaredFields()))
                .filter(field -> !field.isSynthetic());
    }
}
