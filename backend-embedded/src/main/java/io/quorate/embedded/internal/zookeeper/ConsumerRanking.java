package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.transport.tcp.HandshakeEviction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * Chooses which connections of the ZooKeeper port to close when memory or time runs short. It compares the totals of
 * addresses first, so that an attacker gains nothing from many small connections.
 */
final class ConsumerRanking {

    private record Weighed<C>(C consumer, double weight) {}

    private static final class Origin<C> {
        final PriorityQueue<Weighed<C>> consumers =
                new PriorityQueue<>(Comparator.comparingDouble(each -> -each.weight()));
        double weight;
    }

    private ConsumerRanking() {}

    /**
     * Returns the consumers in the order in which to close them: always the heaviest one of the address that then
     * weighs most.
     */
    static <C> List<C> first(Collection<C> consumers, Function<C, String> address, ToDoubleFunction<C> weight) {
        Map<String, Origin<C>> byOrigin = new LinkedHashMap<>();
        for (C consumer : consumers) {
            Origin<C> origin = byOrigin.computeIfAbsent(
                    HandshakeEviction.origin(address.apply(consumer)), unused -> new Origin<>());
            Weighed<C> weighed = new Weighed<>(consumer, weight.applyAsDouble(consumer));
            origin.consumers.add(weighed);
            origin.weight += weighed.weight();
        }
        PriorityQueue<Origin<C>> origins = new PriorityQueue<>(Comparator.comparingDouble(each -> -each.weight));
        origins.addAll(byOrigin.values());
        List<C> order = new ArrayList<>();
        for (Origin<C> origin = origins.poll(); origin != null; origin = origins.poll()) {
            Weighed<C> next = origin.consumers.remove();
            order.add(next.consumer());
            origin.weight -= next.weight();
            if (!origin.consumers.isEmpty()) {
                origins.add(origin);
            }
        }
        return order;
    }
}
