package io.quorate.spring.internal.trial;

import static java.util.stream.Collectors.toSet;
import static org.springframework.util.ReflectionUtils.getField;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.Aware;
import org.springframework.util.ReflectionUtils;

/**
 * Removes the values that the setters of a {@code @ConfigurationProperties} bean cannot undo, such as the elements that
 * a setter has added, or a field that it has derived. It compares the bean with the {@linkplain NewObject objects} that
 * two trials have bound. A value is <i>stale</i> if the object of the last revision has it too, and the object of the
 * next revision does not. It calls none of the bean's methods, and leaves a field alone if it is in doubt.
 */
public final class StaleValues {

    private final Object bean;
    private final CodeOrigin application;
    private final Contents contents;

    /** The fields in which the bean was like a new object before its first binding. */
    private final List<Field> comparable;

    /** False if the bean differs in other fields, such as injected ones. Its setters may depend on those. */
    private final boolean isFresh;

    /** True if a callback such as {@code setEnvironment} may set any field before each binding. */
    private final boolean isAware;

    /** Call it before the bean's first binding, with an object on which only the constructor has run. */
    StaleValues(Object bean, Object blank, CodeOrigin application) {
        this.bean = bean;
        this.application = application;
        this.contents = new Contents(application);
        List<Field> all = Contents.fieldsOf(blank.getClass());
        this.comparable = all.stream()
                .filter(field -> contents.areAlike(getField(field, bean), getField(field, blank)))
                .toList();
        this.isFresh = comparable.size() == all.size();
        this.isAware = blank instanceof Aware;
    }

    /** Removes the stale values after the binder has bound the bean to the next revision. */
    public void remove(NewObject last, NewObject next) {
        new Removal(next.hasAllValues()).from(comparable, bean, last.value(), next.value());
    }

    /** One pass over the bean and its nested objects. */
    private final class Removal {

        private final boolean hasAllValues;
        private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());

        Removal(boolean hasAllValues) {
            this.hasAllValues = hasAllValues;
        }

        void from(List<Field> fields, Object owner, Object last, Object next) {
            if (!visited.add(owner)) {
                return;
            }
            // Other beans may hold a map, a list or a nested object, so replacing it is the last resort.
            forEach(
                    fields,
                    field -> removeInPlace(getField(field, owner), getField(field, last), getField(field, next)));
            forEach(fields, field -> {
                Object wanted = getField(field, next);
                if (!isAware
                        && (isFresh || wanted == null)
                        && !Modifier.isFinal(field.getModifiers())
                        && isStale(getField(field, owner), getField(field, last), wanted)) {
                    ReflectionUtils.setField(field, owner, wanted);
                }
            });
        }

        private static void forEach(List<Field> fields, Consumer<Field> step) {
            for (Field field : fields) {
                try {
                    step.accept(field);
                } catch (RuntimeException e) {
                    // The value is unmodifiable, or another thread is changing it. It stays as the binder has left it.
                }
            }
        }

        @SuppressWarnings("ReferenceEquality") // An object that the bean shares with a trial is a constant.
        private void removeInPlace(@Nullable Object present, @Nullable Object old, @Nullable Object wanted) {
            if (present == null || old == null || wanted == null || present == old) {
                return;
            }
            Class<?> type = present.getClass();
            if (present instanceof Map<?, ?> map && old instanceof Map<?, ?> gone && wanted instanceof Map<?, ?> kept) {
                if (map.keySet().containsAll(kept.keySet())) {
                    gone.forEach((key, value) -> {
                        if (!kept.containsKey(key) && mayRemove(value)) {
                            map.remove(key);
                        }
                    });
                }
            } else if (present instanceof Collection<?> elements
                    && old instanceof Collection<?> gone
                    && wanted instanceof Collection<?> kept) {
                if (elements.size() > kept.size() && !gone.isEmpty()) {
                    removeSurplus(elements, gone, kept);
                }
            } else if (application.includes(type) && type == old.getClass() && type == wanted.getClass()) {
                from(Contents.fieldsOf(type), present, old, wanted);
            }
        }

        /** Removes the first copies of the old elements, because a setter adds the new ones at the end. */
        private void removeSurplus(Collection<?> elements, Collection<?> old, Collection<?> wanted) {
            Map<@Nullable Object, Integer> surplus = new HashMap<>();
            elements.forEach(element -> surplus.merge(contents.of(element), 1, Integer::sum));
            wanted.forEach(element -> surplus.merge(contents.of(element), -1, Integer::sum));
            if (surplus.values().stream().allMatch(count -> count >= 0)) {
                surplus.keySet()
                        .retainAll(old.stream()
                                .filter(this::mayRemove)
                                .map(contents::of)
                                .collect(toSet()));
                elements.removeIf(element -> surplus.merge(contents.of(element), -1, Integer::sum) >= 0);
            }
        }

        /** A flag is never stale, because it may tell the bean that it must rebuild a cache. */
        private boolean isStale(@Nullable Object present, @Nullable Object old, @Nullable Object wanted) {
            return old != null
                    && !(old instanceof Boolean)
                    && mayRemove(old)
                    && !contents.areAlike(old, wanted)
                    && contents.areAlike(present, old);
        }

        /**
         * Only the bean can close its resources. And if the trial has withheld the only value of an object, it lacks
         * the whole object.
         */
        private boolean mayRemove(@Nullable Object old) {
            return !(old instanceof AutoCloseable)
                    && (hasAllValues || old == null || BeanUtils.isSimpleProperty(old.getClass()));
        }
    }
}
