package io.quorate.spi.kit;

import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.QuorateException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The watches of an {@link ExchangeSession}, indexed by their ranges. Each held lock has a watch, so an exchange visits
 * only the watches that it concerns. Confined to the session's event loop.
 */
final class ExchangeWatches {

    /** The ranges that the store must begin and cease to watch. */
    record Difference(Set<KeyRange> watched, Set<KeyRange> unwatched) {}

    /** Listeners get their batches in the order of these numbers. */
    private final Map<ExchangeWatch, Long> numbers = new LinkedHashMap<>();

    private final Map<KeyRange, Set<ExchangeWatch>> byRange = new HashMap<>();

    /** Any thread may close a watch. */
    private final Queue<ExchangeWatch> closed = new ConcurrentLinkedQueue<>();

    private long lastNumber;

    /** Adds new watches, and removes the closed ones. */
    Difference refresh(List<ExchangeWatch> added) {
        Set<KeyRange> watched = new HashSet<>();
        for (ExchangeWatch watch : added) {
            if (!byRange.containsKey(watch.range())) {
                watched.add(watch.range());
            }
            byRange.computeIfAbsent(watch.range(), range -> new HashSet<>()).add(watch);
            numbers.put(watch, ++lastNumber);
            watch.onClose(() -> closed.add(watch));
        }
        Set<KeyRange> unwatched = new HashSet<>();
        while (!closed.isEmpty()) {
            ExchangeWatch watch = closed.remove();
            numbers.remove(watch);
            Set<ExchangeWatch> others = requireNonNull(byRange.get(watch.range()));
            others.remove(watch);
            if (others.isEmpty()) {
                byRange.remove(watch.range());
                if (!watched.remove(watch.range())) {
                    unwatched.add(watch.range());
                }
            }
        }
        return new Difference(watched, unwatched);
    }

    /** Delivers the changes of a reply. After a lost connection ({@code gap}), each watch gets a batch. */
    void update(Exchange.Reply reply, boolean gap) {
        atOrAbove(reply.omissions().changes().keySet()).forEach(watch -> watch.endIfOmitted(reply.omissions()));
        Collection<ExchangeWatch> receivers =
                gap ? numbers.keySet() : atOrAbove(reply.changes().keySet());
        receivers.forEach(watch -> watch.update(reply, gap));
    }

    private Collection<ExchangeWatch> atOrAbove(Set<Key> keys) {
        SortedMap<Long, ExchangeWatch> found = new TreeMap<>();
        Set<Key> visited = new HashSet<>();
        for (Key key : keys) {
            for (Key top = key;
                    top != null && visited.add(top);
                    top = top.parent().orElse(null)) {
                for (KeyRange.Depth depth : KeyRange.Depth.values()) {
                    byRange.getOrDefault(new KeyRange(top, depth), Set.of())
                            .forEach(watch -> found.put(requireNonNull(numbers.get(watch)), watch));
                }
            }
        }
        return found.values();
    }

    void end(QuorateException cause) {
        numbers.keySet().forEach(watch -> watch.end(cause));
        refresh(List.of());
    }
}
