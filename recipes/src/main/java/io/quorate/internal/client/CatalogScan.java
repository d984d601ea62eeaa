package io.quorate.internal.client;

import io.quorate.AccessDeniedException;
import io.quorate.Key;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeKeys;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.kit.Blocking;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Collects the names of all recipes in the backend, such as all locks and elections, for the catalog that operators
 * see.
 *
 * <p>A name with slashes spans several levels: the lock {@code orders/42} is {@code /locks/orders~/42}. The scan lists
 * keys level by level, down to the names. It reads no values and no tickets, which may be far more than the names. Some
 * requests are in flight at the same time; their results are processed together, by one thread at a time.
 *
 * @param <K> the kinds of recipes
 */
final class CatalogScan<K> {

    /** How many keys of each kind are looked at. */
    static final int LIMIT = 10_000;

    private static final int REQUESTS_IN_FLIGHT = 64;

    private final Session session;
    private final int limit;
    private final Deque<Branch<K>> unread = new ArrayDeque<>();
    private final Map<K, SortedSet<String>> names = new HashMap<>();

    /** How many keys of each kind were seen. */
    private final Map<K, Integer> keys = new HashMap<>();

    private boolean isComplete = true;

    /** A key with names below it, and the key above all names of that recipe. */
    private record Branch<K>(K kind, Key root, Key key) {}

    CatalogScan(Session session, Map<K, List<Key>> roots, int limit) {
        this.session = session;
        this.limit = limit;
        roots.forEach((kind, ofKind) -> ofKind.forEach(root -> unread.add(new Branch<>(kind, root, root))));
    }

    /**
     * Reads everything that is unread. Called once.
     *
     * @param catalog creates the result from the names, and whether they are complete
     */
    <C> CompletableFuture<C> run(BiFunction<Map<K, SortedSet<String>>, Boolean, C> catalog) {
        List<Branch<K>> branches = new ArrayList<>();
        while (branches.size() < REQUESTS_IN_FLIGHT && !unread.isEmpty()) {
            branches.add(unread.remove());
        }
        if (branches.isEmpty()) {
            return CompletableFuture.completedFuture(catalog.apply(names, isComplete));
        }
        List<CompletableFuture<List<Key>>> listings =
                branches.stream().map(this::children).toList();
        return CompletableFuture.allOf(listings.toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> {
                    for (int i = 0; i < branches.size(); i++) {
                        add(branches.get(i), Blocking.join(listings.get(i)));
                    }
                    return run(catalog);
                });
    }

    /** A listing of names also shows keys that this client may not read. Such a branch counts as empty. */
    private CompletableFuture<List<Key>> children(Branch<K> branch) {
        return RecipeKeys.list(session, branch.key(), Read.SYNCED)
                .thenApply(Listing::keys)
                .exceptionallyCompose(failure -> Failures.cause(failure) instanceof AccessDeniedException
                                && !branch.key().equals(branch.root())
                        ? CompletableFuture.completedFuture(List.of())
                        : CompletableFuture.failedFuture(failure));
    }

    private void add(Branch<K> branch, List<Key> children) {
        // Sorted, so that each scan finds the same names if it reaches the limit.
        for (Key child : new TreeSet<>(children)) {
            if (keys.merge(branch.kind(), 1, Integer::sum) > limit) {
                isComplete = false;
                return;
            }
            if (RecipeKeys.isAboveNames(child)) {
                unread.add(new Branch<>(branch.kind(), branch.root(), child));
            } else {
                RecipeKeys.nameOf(branch.root(), child)
                        .ifPresent(name -> names.computeIfAbsent(branch.kind(), kind -> new TreeSet<>())
                                .add(name));
            }
        }
    }
}
