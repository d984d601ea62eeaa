package io.quorate.internal;

import io.quorate.Commit;
import io.quorate.CommitFailedException.Reason;
import io.quorate.Key;
import io.quorate.spi.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Removes the parents that commits have created for a recipe, once they are empty. The next commit creates them again. */
public final class EmptyKeys {

    private EmptyKeys() {}

    /**
     * Deletes keys one by one, and stops at the first one that has children. The future never fails.
     *
     * @param keys keys without a value, children before their parents. The last one is the key of the recipe's name; the keys
     *     {@linkplain #removeAbove above it} follow
     */
    public static CompletableFuture<Void> remove(Session session, List<Key> keys) {
        List<Key> all = new ArrayList<>(keys);
        all.addAll(above(keys.get(keys.size() - 1)));
        return removeEach(session, all);
    }

    /** Deletes the empty keys that {@link RecipeKeys} puts above a name with slashes. The future never fails. */
    public static CompletableFuture<Void> removeAbove(Session session, Key name) {
        return removeEach(session, above(name));
    }

    private static List<Key> above(Key name) {
        return Stream.iterate(
                        name.parent().orElseThrow(),
                        RecipeKeys::isAboveNames,
                        key -> key.parent().orElseThrow())
                .toList();
    }

    private static CompletableFuture<Void> removeEach(Session session, List<Key> keys) {
        if (keys.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return Failures.commit(session, Commit.builder().delete(keys.get(0)).build())
                .handle((done, failure) -> failure == null || Reason.NO_SUCH_KEY.isReasonOf(Failures.of(failure)))
                .thenCompose(isGone -> removeEach(session, isGone ? keys.subList(1, keys.size()) : List.of()));
    }
}
