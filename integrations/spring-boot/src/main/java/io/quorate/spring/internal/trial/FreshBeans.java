package io.quorate.spring.internal.trial;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.springframework.beans.PropertyValues;
import org.springframework.beans.factory.Aware;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;

/**
 * Finds the {@code @ConfigurationProperties} beans that are <i>fresh</i> just before their binding: they equal a new
 * object of their class, as they do if a {@code @Bean} method only calls the constructor. A constraint that a new
 * object violates then fails the next startup, too. Add it as the last post-processor, so that it sees injected fields.
 * Thread-safe.
 */
final class FreshBeans implements InstantiationAwareBeanPostProcessor {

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
            return PlainValues.areAlike(bean, candidate.blank().get(), candidate.origin(), any -> true, 0);
        } catch (RuntimeException | LinkageError e) {
            // The application may never call this constructor, so its failure must not end the startup.
            return false;
        }
    }
}
