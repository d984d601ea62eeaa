package io.quorate.spring.internal.trial;

import static org.springframework.util.ReflectionUtils.getField;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.PropertyValues;
import org.springframework.beans.factory.Aware;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the {@code @ConfigurationProperties} beans that are <i>fresh</i> just before their binding: they equal a new
 * object of their class, as they do if a {@code @Bean} method only calls the constructor. A constraint that a new
 * object violates then fails the next startup, too. Add it as the last post-processor, so that it sees injected fields.
 * Thread-safe.
 */
final class FreshBeans implements InstantiationAwareBeanPostProcessor {

    /** Ends the comparison of objects that refer to themselves. */
    private static final int MAX_DEPTH = 8;

    private record Candidate(Supplier<Object> blank, CodeOrigin origin) {}

    private final Map<String, Candidate> candidates = new ConcurrentHashMap<>();
    private final Set<String> fresh = ConcurrentHashMap.newKeySet();

    /** Examines a bean when Spring creates it. Its class must be the application's, and have a default constructor. */
    void examine(String name, Supplier<Object> blank, CodeOrigin origin) {
        candidates.put(name, new Candidate(blank, origin));
    }

    boolean contains(String name) {
        return fresh.contains(name);
    }

    @Override
    public PropertyValues postProcessProperties(PropertyValues values, Object bean, String name) {
        Candidate candidate = candidates.remove(name);
        // Spring calls the setters of the Aware interfaces only after this method.
        if (candidate != null && !(bean instanceof Aware) && isFresh(bean, candidate)) {
            fresh.add(name);
        }
        return values;
    }

    private static boolean isFresh(Object bean, Candidate candidate) {
        try {
            return areAlike(bean, candidate.blank().get(), candidate.origin(), 0);
        } catch (RuntimeException | LinkageError e) {
            // The application may never call this constructor, so its failure must not end the startup.
            return false;
        }
    }

    /** Compares the application's objects field by field, and all others with {@code equals}. */
    private static boolean areAlike(@Nullable Object one, @Nullable Object other, CodeOrigin origin, int depth) {
        if (one instanceof URL && other instanceof URL) {
            // URL.equals asks a name server.
            return one.toString().equals(other.toString());
        }
        if (one == null || other == null || !origin.includes(one.getClass())) {
            return Objects.deepEquals(one, other);
        }
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(one.getClass(), fields::add, field -> !Modifier.isStatic(field.getModifiers()));
        return one.getClass() == other.getClass()
                && depth < MAX_DEPTH
                && fields.stream()
                        .allMatch(field -> field.trySetAccessible()
                                && areAlike(getField(field, one), getField(field, other), origin, depth + 1));
    }
}
