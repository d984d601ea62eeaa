package io.quorate.config;

import io.quorate.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a {@link ConfigUpdate} sets, removes or allows. Immutable, and safe for use by many threads.
 *
 * <p>Each call of an update adds one step to those of its origin, and copies nothing. The steps are applied to a copy
 * when the result is needed, or when they outnumber the keys. So a chain of calls takes linear time, and a value that a
 * later call has replaced is not kept for long.
 */
final class KeyChanges {

    /** The result of some steps. Only the steps change it, before any other code sees it. */
    static final class Keys {
        /** In the order of the calls. A key to remove has no value. */
        final Map<String, Optional<Bytes>> changes = new LinkedHashMap<>();

        final Set<String> mayBeMissing = new HashSet<>();
        final Set<String> later = new TreeSet<>();

        boolean sets(String key) {
            return changes.getOrDefault(key, Optional.empty()).isPresent();
        }

        void change(String key, Optional<Bytes> value) {
            changes.remove(key);
            changes.put(key, value);
        }

        void remove(String key, boolean isOptional) {
            if (isOptional || sets(key)) {
                mayBeMissing.add(key);
            }
            change(key, Optional.empty());
        }
    }

    private record Step(@Nullable Step previous, Consumer<Keys> change) {}

    private final Keys start;
    private final @Nullable Step last;

    /** The number of keys that the steps concern. */
    private final int pending;

    private volatile @Nullable Keys result;

    KeyChanges() {
        this(new Keys(), null, 0);
    }

    private KeyChanges(Keys start, @Nullable Step last, int pending) {
        this.start = start;
        this.last = last;
        this.pending = pending;
    }

    /**
     * Returns these changes with a further step.
     *
     * @param count the number of keys that the step concerns
     * @param change may run later, and more than once; it must not fail
     */
    KeyChanges then(int count, Consumer<Keys> change) {
        int weight = Math.max(1, count);
        return pending > start.changes.size() + start.later.size()
                ? new KeyChanges(keys(), new Step(null, change), weight)
                : new KeyChanges(start, new Step(last, change), pending + weight);
    }

    Keys keys() {
        Keys known = result;
        if (known == null) {
            known = applySteps();
            result = known;
        }
        return known;
    }

    private Keys applySteps() {
        Keys keys = new Keys();
        keys.changes.putAll(start.changes);
        keys.mayBeMissing.addAll(start.mayBeMissing);
        keys.later.addAll(start.later);
        Deque<Consumer<Keys>> steps = new ArrayDeque<>();
        for (Step step = last; step != null; step = step.previous()) {
            steps.addFirst(step.change());
        }
        steps.forEach(change -> change.accept(keys));
        return keys;
    }
}
