package io.quorate.spring;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.hibernate.Hibernate;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Finds the objects that a call passes, also inside collections, maps, arrays, optionals and records. */
final class PassedObjects {

    private PassedObjects() {}

    /** Returns a set that compares by identity, and has entities in place of their proxies. Loads nothing. */
    static Set<Object> of(@Nullable Object[] arguments) {
        Set<Object> found = Collections.newSetFromMap(new IdentityHashMap<>());
        List<@Nullable Object> remaining = new ArrayList<>();
        remaining.add(arguments);
        while (!remaining.isEmpty()) {
            Object next = remaining.remove(remaining.size() - 1);
            if (next != null && Hibernate.isInitialized(next) && found.add(Hibernate.unproxy(next))) {
                addContents(next, remaining);
            }
        }
        return found;
    }

    private static void addContents(Object value, List<@Nullable Object> target) {
        if (value instanceof Collection<?> collection) {
            target.addAll(collection);
        } else if (value instanceof Map<?, ?> map) {
            target.addAll(map.keySet());
            target.addAll(map.values());
        } else if (value instanceof Object[] array) {
            Collections.addAll(target, array);
        } else if (value instanceof Optional<?> optional) {
            optional.ifPresent(target::add);
        } else if (value instanceof Record) {
            ReflectionUtils.doWithFields(
                    value.getClass(),
                    field -> target.add(field.get(value)),
                    field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
        }
    }
}
