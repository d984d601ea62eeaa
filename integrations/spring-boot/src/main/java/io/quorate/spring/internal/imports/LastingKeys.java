package io.quorate.spring.internal.imports;

import io.quorate.spring.internal.imports.ImportCodec.Imported;
import io.quorate.spring.internal.trial.ImportTrial;
import io.quorate.spring.internal.trial.Leftovers;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the keys that need a restart even after a rollback, each with its reason. A refresh has passed such a key
 * to an object that may be unable to undo it: a library's, or one whose class is not plain. Thread-safe.
 *
 * <p>A revision counts once the watcher has adopted it, because the watcher may decode its successor before the beans
 * are bound. A candidate that was only checked does not count.
 */
final class LastingKeys {

    /** A status lists 100 keys, and must have room for those that certainly need a restart. */
    private static final int MAX_KEYS = 50;

    private final Supplier<Optional<Imported>> adopted;
    private final Map<String, String> bound = new HashMap<>();
    private @Nullable Imported lastDecoded;
    private Map<String, String> ofLastDecoded = Map.of();

    /** The supplier returns the values that the watcher has adopted last. */
    LastingKeys(Supplier<Optional<Imported>> adopted) {
        this.adopted = adopted;
    }

    /** Returns the keys whose change since the adopted values leaves something behind in a plain class. */
    Map<String, String> leftoversOf(Imported values, ImportTrial trial, Function<Imported, ImportTrial> trials) {
        Map<String, String> reasons = new HashMap<>();
        adopted.get().ifPresent(last -> {
            Set<String> moved = ImportCodec.moved(last, values, trial);
            Leftovers leftovers = new Leftovers(() -> trials.apply(last), trial, moved);
            Set<String> added = new HashSet<>(values.properties().keySet());
            added.removeAll(last.properties().keySet());
            values.keys().forEach((property, key) -> {
                if (added.contains(property) || moved.contains(property)) {
                    leftovers.of(property, false).ifPresent(reason -> reasons.put(key, reason));
                }
            });
            last.keys().forEach((property, key) -> {
                if (!values.properties().containsKey(property)) {
                    leftovers.of(property, true).ifPresent(reason -> reasons.put(key, reason));
                }
            });
        });
        return reasons;
    }

    /**
     * Notes the keys that would last if the watcher adopted some decoded values.
     *
     * @return those keys, and the lasting keys of earlier revisions
     */
    synchronized Map<String, String> onDecoded(Imported values, Map<String, String> keys) {
        if (adopted.get().filter(each -> each.equals(lastDecoded)).isPresent()) {
            ofLastDecoded.entrySet().stream()
                    .takeWhile(any -> bound.size() < MAX_KEYS)
                    .forEach(key -> bound.put(key.getKey(), key.getValue()));
        }
        lastDecoded = values;
        ofLastDecoded = keys;
        Map<String, String> all = new HashMap<>(bound);
        all.putAll(keys);
        return all;
    }
}
