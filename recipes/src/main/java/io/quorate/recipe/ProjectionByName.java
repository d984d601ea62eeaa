package io.quorate.recipe;

import io.quorate.Key;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchBatch.Change;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Implements {@link Projection#byName}: splits the batches of one watch by recipe name, applies each part to that
 * name's own projection, and maps the names to their states. Leaves out a recipe whose state is empty.
 *
 * @param <T> the state of one recipe; immutable
 */
final class ProjectionByName<T> implements Projection<SortedMap<String, T>> {

    private final Key recipes;
    private final Function<Key, Projection<T>> ofOne;
    private final Map<Key, Projection<T>> projections = new HashMap<>();
    private SortedMap<String, T> latest = empty();

    /**
     * Creates a projection without a recipe.
     *
     * @param recipes the key above all names
     * @param ofOne creates the projection of one recipe from the key above its entries
     */
    ProjectionByName(Key recipes, Function<Key, Projection<T>> ofOne) {
        this.recipes = recipes;
        this.ofOne = ofOne;
    }

    @Override
    public SortedMap<String, T> empty() {
        return Collections.emptySortedMap();
    }

    @Override
    public SortedMap<String, T> apply(WatchBatch batch) {
        SortedMap<String, T> next = batch.initial() ? new TreeMap<>() : new TreeMap<>(latest);
        if (batch.initial()) {
            projections.clear();
        }
        Map<Key, List<Change>> changes = new HashMap<>();
        for (Change change : batch.changes()) {
            RecipeKeys.rootOf(recipes, change.key())
                    .ifPresent(root -> changes.computeIfAbsent(root, first -> new ArrayList<>())
                            .add(change));
        }
        changes.forEach((root, own) -> RecipeKeys.nameOf(recipes, root)
                .ifPresent(name ->
                        update(next, name, root, new WatchBatch(batch.revision(), batch.initial(), batch.gap(), own))));
        if (!next.equals(latest)) {
            latest = Collections.unmodifiableSortedMap(next);
        }
        return latest;
    }

    private void update(SortedMap<String, T> next, String name, Key root, WatchBatch batch) {
        Projection<T> projection = projections.computeIfAbsent(root, ofOne);
        T state = projection.apply(batch);
        if (batch.changes().contains(new Change.Removed(root))) {
            projections.remove(root);
            next.remove(name);
        } else if (state.equals(projection.empty())) {
            next.remove(name);
        } else {
            next.put(name, state);
        }
    }
}
