package io.quorate.spring.internal.trial;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** Compares the values in a properties class: the application's objects by their fields, and others with equals. */
record Contents(CodeOrigin application) {

    private static final int MAX_DEPTH = 8;

    boolean areAlike(@Nullable Object one, @Nullable Object other) {
        return (one == null || other == null) ? Objects.equals(one, other) : Objects.equals(of(one), of(other));
    }

    /** Returns a value that is equal for objects that are alike. */
    @Nullable
    Object of(@Nullable Object value) {
        return of(value, Collections.newSetFromMap(new IdentityHashMap<>()), 0);
    }

    private @Nullable Object of(@Nullable Object value, Set<Object> visited, int depth) {
        if (value == null || depth == MAX_DEPTH || hasEquals(value)) {
            return value;
        }
        if (isCompiled(value)) {
            return List.of(value.getClass(), value.toString());
        }
        if (value instanceof Map<?, ?> map) {
            Map<Object, @Nullable Object> entries = new HashMap<>();
            map.forEach((key, each) -> entries.put(key, of(each, visited, depth + 1)));
            return entries;
        }
        if (value.getClass().isArray()) {
            return new Elements(value);
        }
        List<@Nullable Object> parts = new ArrayList<>();
        if (value instanceof List<?> elements) {
            parts.addAll(elements);
        } else {
            parts.add(value.getClass());
            // An object may refer to its parent.
            if (visited.add(value)) {
                fieldsOf(value.getClass()).forEach(field -> parts.add(ReflectionUtils.getField(field, value)));
            }
        }
        parts.replaceAll(part -> of(part, visited, depth + 1));
        return parts;
    }

    /** Returns whether to compare a value with its own method. The first element stands for a list or a map. */
    private boolean hasEquals(Object value) {
        Collection<?> elements =
                value instanceof Map<?, ?> map ? map.values() : value instanceof List<?> list ? list : null;
        Object first = elements == null
                ? value
                : elements.isEmpty() ? null : elements.iterator().next();
        return first == null
                || !(isCompiled(first)
                        || first instanceof Map<?, ?>
                        || first instanceof List<?>
                        || first.getClass().isArray()
                        || application.includes(first.getClass()));
    }

    /** These classes lack {@code equals}, or it asks a name server. Their string shows what they were compiled from. */
    private static boolean isCompiled(Object value) {
        return value instanceof Pattern || value instanceof DateTimeFormatter || value instanceof URL;
    }

    /** Compares an array by its elements, without copying it. */
    private record Elements(Object array) {

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Elements elements && Objects.deepEquals(array, elements.array);
        }

        @Override
        public int hashCode() {
            return ObjectUtils.nullSafeHashCode(array);
        }
    }

    /** Returns the instance fields of a class, without those that the compiler has added. */
    static List<Field> fieldsOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(
                type,
                fields::add,
                field -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic() && field.trySetAccessible());
        return fields;
    }
}
