package io.quorate.spring.internal.imports;

import io.quorate.spring.internal.imports.ImportCodec.Imported;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the keys for which a library's class, or one that is not plain, has received another value than at startup.
 * Its setters may be unable to undo that value, so such a key needs a restart even after a rollback. Thread-safe.
 *
 * <p>A revision counts once the watcher has adopted it, because the watcher may decode its successor before the beans
 * are bound. A candidate that was only checked does not count.
 */
final class LibraryKeys {

    /** A status lists 100 keys, and must have room for those that certainly need a restart. */
    private static final int MAX_KEYS = 50;

    private final Supplier<Optional<Imported>> adopted;
    private final Set<String> bound = new HashSet<>();
    private @Nullable Imported lastDecoded;
    private Set<String> ofLastDecoded = Set.of();

    /** The supplier returns the values that the watcher has adopted last. */
    LibraryKeys(Supplier<Optional<Imported>> adopted) {
        this.adopted = adopted;
    }

    /**
     * Notes the keys that some decoded values would pass to libraries.
     *
     * @return the keys that earlier revisions have passed to libraries
     */
    synchronized Set<String> onDecoded(Imported values, Set<String> keys) {
        if (adopted.get().filter(each -> each.equals(lastDecoded)).isPresent()) {
            ofLastDecoded.stream().takeWhile(any -> bound.size() < MAX_KEYS).forEach(bound::add);
        }
        lastDecoded = values;
        ofLastDecoded = keys;
        return Set.copyOf(bound);
    }
}
