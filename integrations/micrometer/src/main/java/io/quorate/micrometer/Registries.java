package io.quorate.micrometer;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * Registers each meter in each registry of the application, including those that are added later. Thread-safe.
 *
 * <p>A {@link CompositeMeterRegistry} cannot do this job. If it contains another composite, it registers directly in
 * that composite's children, and so skips its common tags and filters.
 */
final class Registries {

    private final ReentrantLock lock = new ReentrantLock();
    private final List<MeterRegistry> registries = new ArrayList<>();
    private final List<Registration<?>> registrations = new ArrayList<>();

    /**
     * Adds a registry, so that none counts twice. A composite replaces the registries that it contains. If it shares
     * children with another composite, only its other children are added.
     */
    void add(MeterRegistry added) {
        lock.lock();
        try {
            if (registries.stream().anyMatch(known -> contains(known, added))) {
                return;
            }
            if (added instanceof CompositeMeterRegistry composite
                    && registries.stream().anyMatch(known -> !contains(added, known) && overlaps(known, added))) {
                composite.getRegistries().forEach(this::add);
                return;
            }
            registries.removeIf(known -> contains(added, known));
            registries.add(added);
            registrations.forEach(registration -> registration.update(registries));
        } finally {
            lock.unlock();
        }
    }

    private static boolean contains(MeterRegistry outer, MeterRegistry inner) {
        return outer.equals(inner)
                || (outer instanceof CompositeMeterRegistry composite
                        && composite.getRegistries().stream().anyMatch(child -> contains(child, inner)));
    }

    private static boolean overlaps(MeterRegistry one, MeterRegistry other) {
        return contains(one, other)
                || (other instanceof CompositeMeterRegistry composite
                        && composite.getRegistries().stream().anyMatch(child -> overlaps(one, child)));
    }

    /** Registers a meter, and returns a live view of its instances, one for each registry. */
    <M> Collection<M> register(Function<MeterRegistry, M> create) {
        Registration<M> registration = new Registration<>(create, new ConcurrentHashMap<>());
        lock.lock();
        try {
            registration.update(registries);
            registrations.add(registration);
        } finally {
            lock.unlock();
        }
        return registration.meters().values();
    }

    private record Registration<M>(Function<MeterRegistry, M> create, Map<MeterRegistry, M> meters) {

        void update(List<MeterRegistry> registries) {
            meters.keySet().retainAll(registries);
            registries.forEach(registry -> meters.computeIfAbsent(registry, create));
        }
    }
}
