package io.quorate.internal;

import io.quorate.Commit;
import io.quorate.CommitFailedException.Reason;
import io.quorate.Key;
import io.quorate.spi.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Removes the parents that commits have created for a recipe, once they are empty. The next commit creates them again. */
public final class EmptyKeys {

    private EmptyKeys() {}

    /**
     * Deletes keys one by one, and stops at the first one that has children. The future never fails.
     *
     * @param keys keys without a value, children before their parents. The last one is the key of the recipe's name; the keys that
     *     {@link RecipeKeys} puts above a name follow it
     */
    public static CompletableFuture<Void> remove(Session session, List<Key> keys) {
        List<Key> all = new ArrayList<>(keys);
        Key above = keys.get(keys.size() - 1).parent().orElseThrow();
        while (RecipeKeys.isAboveNames(above)) {
            all.add(above);
            above = above.parent().orElseThrow();
        }
        return removeEach(session, all);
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
