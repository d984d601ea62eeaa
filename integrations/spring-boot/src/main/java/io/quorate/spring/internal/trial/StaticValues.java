package io.quorate.spring.internal.trial;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Saves the static values that some methods may change, and puts them back afterwards. Not thread-safe. */
final class StaticValues {

    /** The oldest value comes last, so that it stays. */
    private final Deque<Runnable> undo = new ArrayDeque<>();

    private final Map<String, Object> systemProperties;

    StaticValues(Map<String, Object> systemProperties) {
        this.systemProperties = systemProperties;
    }

    /** Call it just before the method runs, because it initializes the classes of the fields. */
    void save(Footprint method) {
        method.staticFields().forEach(field -> save(field, null, method, new HashSet<>()));
        if (method.setsJdk()) {
            saveContents(systemProperties);
        }
    }

    private void save(Field field, @Nullable Object owner, Footprint method, Set<Field> visited) {
        if (!method.leadsToAChange(field, new HashSet<>()) || !visited.add(field) || !field.trySetAccessible()) {
            return;
        }
        try {
            Object value = ReflectionUtils.getField(field, owner);
            // A closed object must not return. The next call of the setter replaces its successor instead.
            if (method.stored().contains(field) && !(method.closes() && mayBeResource(value))) {
                if (!Modifier.isFinal(field.getModifiers())) {
                    undo.push(() -> ReflectionUtils.setField(field, owner, value));
                }
                saveContents(value);
            }
            if (value != null) {
                method.fieldsIn(value.getClass()).forEach(next -> save(next, value, method, visited));
            }
        } catch (RuntimeException | LinkageError e) {
            // The class fails to initialize, or another thread is changing the collection.
        }
    }

    private static boolean mayBeResource(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return mayBeResource(map.values());
        } else if (value instanceof Collection<?> elements) {
            return elements.stream().anyMatch(StaticValues::mayBeResource);
        } else if (value instanceof AtomicReference<?> atomic) {
            return mayBeResource(atomic.get());
        }
        return value != null && !(value instanceof AtomicBoolean) && !LibraryObjects.isSimple(value.getClass());
    }

    @SuppressWarnings("unchecked") // Each container gets back only what it has held.
    private void saveContents(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            restoreLater(new LinkedHashMap<Object, Object>(map), old -> restore((Map<Object, Object>) map, old));
        } else if (value instanceof Collection<?> elements) {
            restoreLater(new ArrayList<Object>(elements), old -> restore((Collection<Object>) elements, old));
        } else if (value instanceof AtomicInteger atomic) {
            restoreLater(atomic.get(), atomic::set);
        } else if (value instanceof AtomicLong atomic) {
            restoreLater(atomic.get(), atomic::set);
        } else if (value instanceof AtomicBoolean atomic) {
            restoreLater(atomic.get(), atomic::set);
        } else if (value instanceof AtomicReference<?> atomic) {
            Object old = atomic.get();
            undo.push(() -> ((AtomicReference<@Nullable Object>) atomic).set(old));
        }
    }

    private <T> void restoreLater(T old, Consumer<T> setter) {
        undo.push(() -> setter.accept(old));
    }

    /** Touches only the entries that differ, because other threads may be reading the map. */
    private static void restore(Map<Object, Object> map, Map<Object, Object> old) {
        map.keySet().retainAll(old.keySet());
        old.forEach((key, value) -> {
            if (!Objects.equals(map.get(key), value)) {
                map.put(key, value);
            }
        });
    }

    private static void restore(Collection<Object> elements, List<Object> old) {
        if (!new ArrayList<>(elements).equals(old)) {
            elements.clear();
            elements.addAll(old);
        }
    }

    void restore() {
        while (!undo.isEmpty()) {
            try {
                undo.pop().run();
            } catch (RuntimeException e) {
                // The collection is unmodifiable, so the method has not changed it either.
            }
        }
    }
}
