package io.quorate.testing.junit;

import io.quorate.embedded.internal.session.Interference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The interferences with each client. Several can last at the same time. Thread-safe.
 *
 * @param <C> identifies a client
 */
final class Interferences<C> {

    private final BiConsumer<C, @Nullable Interference> effect;
    private final Map<C, List<Interference>> active = new HashMap<>();

    /**
     * Creates a set without interferences. {@code effect} receives the interference of a client, or {@code null} for
     * none.
     */
    Interferences(BiConsumer<C, @Nullable Interference> effect) {
        this.effect = effect;
    }

    synchronized void add(C client, Interference interference) {
        List<Interference> all = new ArrayList<>(active.getOrDefault(client, List.of()));
        all.add(interference);
        set(client, List.copyOf(all));
    }

    synchronized void remove(C client, Interference interference) {
        List<Interference> all = new ArrayList<>(active.getOrDefault(client, List.of()));
        all.remove(interference);
        set(client, List.copyOf(all));
    }

    synchronized boolean has(C client, Interference interference) {
        return active.getOrDefault(client, List.of()).contains(interference);
    }

    private void set(C client, List<Interference> all) {
        if (all.isEmpty()) {
            active.remove(client);
            effect.accept(client, null);
        } else {
            active.put(client, all);
            effect.accept(client, message -> delivery(all, message));
        }
    }

    /** Returns the outcome of a message according to the first interference that affects it. */
    private static Interference.Delivery delivery(List<Interference> all, Interference.Message message) {
        for (Interference each : all) {
            Interference.Delivery delivery = each.deliveryOf(message);
            if (delivery != Interference.Delivery.ARRIVES) {
                return delivery;
            }
        }
        return Interference.Delivery.ARRIVES;
    }
}
