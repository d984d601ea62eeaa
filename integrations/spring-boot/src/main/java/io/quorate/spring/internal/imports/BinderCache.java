package io.quorate.spring.internal.imports;

import java.lang.reflect.Field;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ReflectionUtils;

/**
 * Empties the cache of Spring Boot's binder after a change. The binder remembers for good that a prefix had no keys. It
 * would then skip an object without a default constructor, such as a bean with constructor injection, when the first
 * key arrives. Spring Boot has no public way to empty that cache. Thread-safe.
 */
final class BinderCache {

    private final AtomicBoolean isOutdated = new AtomicBoolean();

    void onChange() {
        isOutdated.set(true);
    }

    /** Returns a handler that empties the cache before its binding, if a change has outdated it. */
    BindHandler emptiedBy(BindHandler parent) {
        return new AbstractBindHandler(parent) {
            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                if (isOutdated.get()) {
                    empty(context.getBinder());
                    isOutdated.set(false);
                }
                return super.onStart(name, target, context);
            }
        };
    }

    private static void empty(Binder binder) {
        Field field = ReflectionUtils.findField(Binder.class, "cache");
        if (field != null
                && field.trySetAccessible()
                && ReflectionUtils.getField(field, binder) instanceof Map<?, ?> cache) {
            cache.clear();
        }
    }
}
