package io.quorate.spring.internal.transactions;

import jakarta.persistence.metamodel.Attribute;
import jakarta.persistence.metamodel.EntityType;
import jakarta.persistence.metamodel.ManagedType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.hibernate.Hibernate;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * A copy of the values of a JPA entity's attributes, taken when a {@code @Locked} method begins. It shows later whether
 * the method has changed the entity. Confined to the method's thread.
 *
 * <p>It reads the values through JPA's metamodel, and loads nothing. It ignores lazy data that was not loaded before
 * the lock, because a load under the lock reads current rows.
 */
final class EntitySnapshot {

    /** Compares by identity, because {@code equals} would load a proxy or a lazy collection. */
    private record Reference(Object target) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Reference reference && reference.target == target;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(target);
        }
    }

    private final Object entity;
    private final Map<Class<?>, ManagedType<?>> types;
    private final List<Attribute<?, ?>> loadedAttributes = new ArrayList<>();
    private final List<Reference> ignoredCollections = new ArrayList<>();
    private final Predicate<Object> readBeforeLock;
    private @Nullable Object[] values = {};

    EntitySnapshot(
            Object entity, ManagedType<?> type, Map<Class<?>, ManagedType<?>> types, Predicate<Object> readBeforeLock) {
        this.readBeforeLock = readBeforeLock;
        this.entity = entity;
        this.types = types;
        for (Attribute<?, ?> attribute : type.getAttributes()) {
            if (Hibernate.isPropertyInitialized(entity, attribute.getName())) {
                loadedAttributes.add(attribute);
            }
        }
        values = currentValues();
    }

    boolean hasChanged() {
        return !Arrays.deepEquals(values, currentValues());
    }

    void update() {
        values = currentValues();
    }

    private @Nullable Object[] currentValues() {
        List<@Nullable Object> all = new ArrayList<>();
        loadedAttributes.forEach(attribute -> addAttribute(entity, attribute, all));
        return all.toArray();
    }

    private void addAttribute(Object owner, Attribute<?, ?> attribute, List<@Nullable Object> all) {
        Object value = read(owner, attribute);
        if (value == null || !attribute.isCollection()) {
            addValue(value, all);
            return;
        }
        Reference collection = new Reference(value);
        boolean isFirstPass = values.length == 0;
        if (isFirstPass && !(Hibernate.isInitialized(value) && readBeforeLock.test(value))) {
            ignoredCollections.add(collection);
        }
        if (ignoredCollections.contains(collection) || !Hibernate.isInitialized(value)) {
            all.add(collection);
        } else {
            addValue(value, all);
        }
    }

    private void addValue(@Nullable Object value, List<@Nullable Object> all) {
        if (value == null) {
            all.add(null);
            return;
        }
        if (!Hibernate.isInitialized(value)
                || types.get(Hibernate.unproxy(value).getClass()) instanceof EntityType) {
            all.add(new Reference(value));
            return;
        }
        ManagedType<?> embeddable = types.get(value.getClass());
        if (value instanceof Map<?, ?> map) {
            addValue(map.keySet(), all);
            addValue(map.values(), all);
        } else if (value instanceof Collection<?> elements) {
            all.add(elements.size());
            elements.forEach(element -> addValue(element, all));
        } else if (value instanceof Object[] array) {
            addValue(Arrays.asList(array), all);
        } else if (embeddable != null) {
            embeddable.getAttributes().forEach(attribute -> addAttribute(value, attribute, all));
        } else {
            all.add(value);
            // The hash code shows a change inside another mutable value, such as a date or an array of bytes.
            all.add(Arrays.deepHashCode(new Object[] {value}));
        }
    }

    private static @Nullable Object read(Object owner, Attribute<?, ?> attribute) {
        if (attribute.getJavaMember() instanceof Field field) {
            ReflectionUtils.makeAccessible(field);
            return ReflectionUtils.getField(field, owner);
        }
        if (attribute.getJavaMember() instanceof Method getter) {
            ReflectionUtils.makeAccessible(getter);
            return ReflectionUtils.invokeMethod(getter, owner);
        }
        return null;
    }
}
