package io.quorate.spring.internal.imports;

import static io.quorate.internal.Printable.printable;

import io.quorate.spring.internal.trial.PropertyUses;
import io.quorate.spring.internal.trial.RecordingSource;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.CollectionFactory;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Remembers the values that a {@code @ConfigurationProperties} bean with setters had before an import set them, and
 * restores them when the import's keys are removed. Spring's binder only ever sets values, so it cannot undo a key.
 * Thread-safe.
 */
final class OriginalValues {

    /** The original value of a property that has neither a getter nor a field. */
    private static final Object UNREADABLE = new Object();

    /** The bean, or one of its properties. */
    private record Slot(
            ConfigurationPropertyName name,
            Bindable<?> type,
            @Nullable Object value,
            Object owner,
            @Nullable Method setter,
            @Nullable Field field) {}

    /** A property and its original value. A collection or a map is copied, because the binder changes it in place. */
    private record Original(Slot slot, @Nullable Object value) {}

    private final Slot root;
    private final Map<ConfigurationPropertyName, Original> originals = new HashMap<>();

    OriginalValues(Object bean, String prefix, Bindable<?> type) {
        this.root = new Slot(RecordingSource.canonical(prefix), Bindable.of(type.getType()), bean, bean, null, null);
    }

    Object bean() {
        return root.owner();
    }

    /** Notes the value that a key is about to replace. Only the first call for a property counts. */
    synchronized void remember(ConfigurationPropertyName key) {
        Slot slot = root.name().isAncestorOf(key) ? root : null;
        while (slot != null && !originals.containsKey(slot.name())) {
            Object value = slot.value();
            if (value == null || slot.name().equals(key) || isReplacedAsAWhole(value, slot)) {
                originals.put(slot.name(), new Original(slot, copy(value)));
                return;
            }
            slot = property(value, key.chop(slot.name().getNumberOfElements() + 1));
        }
    }

    /** Gives the properties of removed keys the values that they would have after a restart. */
    synchronized void restore(Set<ConfigurationPropertyName> removed, Binder binder) {
        originals.forEach((name, original) -> {
            if (removed.stream().anyMatch(key -> name.equals(key) || name.isAncestorOf(key))) {
                // Computes the final value first, so that no thread sees a default that another source overrides.
                Object bound = binder.bind(name, original.slot().type()).orElse(null);
                Object value = copy(original.value());
                if (value instanceof Map<?, ?> && bound instanceof Map<?, ?> entries) {
                    asMap(value).putAll(entries);
                } else if (bound != null) {
                    value = bound;
                }
                set(original.slot(), value);
            }
        });
    }

    private static boolean isReplacedAsAWhole(Object value, Slot slot) {
        return value instanceof Map<?, ?>
                || value instanceof Collection<?>
                || UNREADABLE.equals(value)
                || (slot.setter() != null && !PropertyUses.hasDefaultConstructor(value.getClass()));
    }

    /** Finds a property as the binder does, which also uses methods that are not public. */
    private static @Nullable Slot property(Object owner, ConfigurationPropertyName name) {
        String element = name.getLastElement(ConfigurationPropertyName.Form.UNIFORM);
        Method getter = method(owner, "get" + element, 0)
                .or(() -> method(owner, "is" + element, 0))
                .orElse(null);
        Method setter = method(owner, "set" + element, 1).orElse(null);
        Method either = getter == null ? setter : getter;
        if (either == null) {
            return null;
        }
        Field field = Stream.<Class<?>>iterate(owner.getClass(), type -> type != null, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .filter(each -> each.getName().equalsIgnoreCase(element) && each.trySetAccessible())
                .findFirst()
                .orElse(null);
        ResolvableType type = getter == null
                ? ResolvableType.forMethodParameter(either, 0, owner.getClass())
                : ResolvableType.forMethodReturnType(either, owner.getClass());
        Annotation[] annotations = field == null ? new Annotation[0] : field.getAnnotations();
        return new Slot(
                name, Bindable.of(type).withAnnotations(annotations), get(owner, getter, field), owner, setter, field);
    }

    private static Optional<Method> method(Object owner, String name, int parameters) {
        return Stream.of(ReflectionUtils.getUniqueDeclaredMethods(owner.getClass()))
                .filter(method -> method.getName().equalsIgnoreCase(name) && method.getParameterCount() == parameters)
                .filter(method -> method.getDeclaringClass() != Object.class && method.trySetAccessible())
                .findFirst();
    }

    private static @Nullable Object get(Object owner, @Nullable Method getter, @Nullable Field field) {
        try {
            if (getter != null) {
                return ReflectionUtils.invokeMethod(getter, owner);
            }
        } catch (RuntimeException e) {
            // A getter may need a value that is not bound yet.
        }
        return field == null ? UNREADABLE : ReflectionUtils.getField(field, owner);
    }

    private static void set(Slot slot, @Nullable Object value) {
        Method setter = slot.setter();
        if (UNREADABLE.equals(value)) {
            throw new IllegalStateException(printable("cannot restore " + slot.name() + ", which has no getter"));
        } else if (setter != null) {
            try {
                ReflectionUtils.invokeMethod(setter, slot.owner(), new Object[] {value});
            } catch (RuntimeException e) {
                // A setter may refuse the value that stands for "not set".
                Field field = slot.field();
                if (field == null || !ClassUtils.isAssignableValue(field.getType(), value)) {
                    throw e;
                }
                ReflectionUtils.setField(field, slot.owner(), value);
            }
        } else if (slot.value() instanceof Map<?, ?> map && value instanceof Map<?, ?> entries) {
            map.keySet().retainAll(entries.keySet());
            asMap(map).putAll(entries);
        } else if (slot.value() instanceof Collection<?> collection && value instanceof Collection<?> elements) {
            collection.clear();
            asCollection(collection).addAll(elements);
        }
    }

    private static @Nullable Object copy(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<Object, Object> copy = ClassUtils.hasConstructor(map.getClass())
                    ? CollectionFactory.createMap(map.getClass(), map.size())
                    : CollectionFactory.createApproximateMap(map, map.size());
            copy.putAll(map);
            return copy;
        }
        if (value instanceof Collection<?> elements) {
            Collection<Object> copy = ClassUtils.hasConstructor(elements.getClass())
                    ? CollectionFactory.createCollection(elements.getClass(), elements.size())
                    : CollectionFactory.createApproximateCollection(elements, elements.size());
            copy.addAll(elements);
            return copy;
        }
        return value;
    }

    @SuppressWarnings("unchecked") // The binder has converted the entries to the declared types.
    private static Map<Object, Object> asMap(Object map) {
        return (Map<Object, Object>) map;
    }

    @SuppressWarnings("unchecked") // The binder has converted the elements to the declared type.
    private static Collection<Object> asCollection(Object collection) {
        return (Collection<Object>) collection;
    }
}
