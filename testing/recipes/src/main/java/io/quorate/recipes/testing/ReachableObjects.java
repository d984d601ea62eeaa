package io.quorate.recipes.testing;

import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Counts the strongly reachable objects by class. The result does not depend on the garbage collector or on other
 * tests.
 *
 * <p>Follows all fields of Quorate's classes, and the contents of the JDK's containers.
 */
public final class ReachableObjects {

    private final Set<String> ignoredClasses;
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Object> unvisited = new ArrayDeque<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    private ReachableObjects(Set<String> ignoredClasses) {
        this.ignoredClasses = ignoredClasses;
    }

    /** Counts the objects that a root refers to. Objects of the ignored classes are neither counted nor followed. */
    public static Map<String, Integer> count(Object root, Set<String> ignoredClasses) {
        ReachableObjects objects = new ReachableObjects(ignoredClasses);
        objects.add(root);
        while (!objects.unvisited.isEmpty()) {
            objects.visit(objects.unvisited.remove());
        }
        return objects.counts;
    }

    private void add(@Nullable Object object) {
        if (object != null && !ignoredClasses.contains(object.getClass().getName()) && seen.add(object)) {
            counts.merge(object.getClass().getName(), 1, Integer::sum);
            unvisited.add(object);
        }
    }

    private void visit(Object object) {
        if (object instanceof Object[] array) {
            Arrays.asList(array).forEach(this::add);
        } else if (object instanceof Collection<?> collection) {
            collection.forEach(this::add);
        } else if (object instanceof Map<?, ?> map) {
            map.forEach(this::addEntry);
        } else if (object instanceof Optional<?> optional) {
            optional.ifPresent(this::add);
        } else if (object instanceof AtomicReference<?> reference) {
            add(reference.get());
        } else if (object instanceof ThreadLocal<?> local) {
            add(local.get());
        } else if (object instanceof CompletableFuture<?> future) {
            counts.merge("dependents of futures", future.getNumberOfDependents(), Integer::sum);
            add(future.isCompletedExceptionally() ? null : future.getNow(null));
        }
        for (Class<?> type = object.getClass(); type.getName().startsWith("io.quorate."); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                addField(object, field);
            }
        }
    }

    /** Leaves out an entry with only weak values, because its removal depends on the garbage collector. */
    private void addEntry(@Nullable Object key, @Nullable Object value) {
        Collection<?> values = value instanceof Collection<?> many ? many : Collections.singleton(value);
        if (values.isEmpty() || !values.stream().allMatch(Reference.class::isInstance)) {
            add(key);
            add(value);
        }
    }

    private void addField(Object object, Field field) {
        if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
            field.setAccessible(true);
            try {
                add(field.get(object));
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
