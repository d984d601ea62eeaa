package io.quorate.micrometer;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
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
    private final List<MeterRegistry> bound = new CopyOnWriteArrayList<>();
    private final List<Registration<?>> registrations = new ArrayList<>();

    /** The registries that receive the meters. No two of them pass a measurement to the same registry. */
    private volatile List<MeterRegistry> registries = List.of();

    /** Adds a registry. It counts nothing twice, even if it is part of a composite that has also been added. */
    void add(MeterRegistry added) {
        lock.lock();
        try {
            if (!bound.contains(added)) {
                bound.add(added);
            }
            update();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Follows the registries that have joined or left a composite. Call it before each measurement, because a composite
     * does not report these changes.
     */
    void refresh() {
        if (bound.size() > 1 && !select().equals(registries)) {
            update();
        }
    }

    private void update() {
        lock.lock();
        try {
            List<MeterRegistry> selected = select();
            registrations.forEach(registration -> registration.update(selected));
            registries = selected;
        } finally {
            lock.unlock();
        }
    }

    private List<MeterRegistry> select() {
        while (true) {
            try {
                List<MeterRegistry> selected = new ArrayList<>();
                bound.forEach(registry -> select(registry, selected));
                return selected;
            } catch (ConcurrentModificationException e) {
                // A registry has just joined or left. A composite offers no safe way to read its children.
            }
        }
    }

    /**
     * Adds a registry to a selection. A composite replaces the registries that it contains. If it shares children with
     * another composite, only its other children are added.
     */
    private static void select(MeterRegistry added, List<MeterRegistry> selected) {
        if (selected.stream().anyMatch(known -> contains(known, added))) {
            return;
        }
        if (added instanceof CompositeMeterRegistry composite
                && selected.stream().anyMatch(known -> !contains(added, known) && overlaps(known, added))) {
            composite.getRegistries().forEach(child -> select(child, selected));
            return;
        }
        selected.removeIf(known -> contains(added, known));
        selected.add(added);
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
