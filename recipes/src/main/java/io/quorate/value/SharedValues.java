package io.quorate.value;

import io.quorate.Key;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;

/**
 * Creates the atomic values, atomic longs and id generators of one client. While a long or a generator is in use, all
 * callers get the same object, so that additions are merged and reserved ids are not wasted.
 */
final class SharedValues {

    /**
     * Leaves half of all numbers to the ids. The backend keeps a floor for ever, so that a mistake would end all
     * generators.
     */
    private static final long MAX_FLOOR = Long.MAX_VALUE / 2;

    private final RecipeContext context;
    private final WeakValues<Key, DistributedAtomicLong> longs = new WeakValues<>();
    private final WeakValues<GeneratorId, IdGenerator> generators = new WeakValues<>();

    private record GeneratorId(Key key, long floor) {}

    private SharedValues(RecipeContext context) {
        this.context = context;
    }

    /** Returns the values of a client that is not closed. */
    static SharedValues of(RecipeHost host) {
        RecipeContext context = host.context();
        context.ensureNotClosed();
        return context.shared(SharedValues.class, SharedValues::new);
    }

    DistributedAtomicLong atomicLong(String name) {
        Key key = RecipeKeys.of(RecipeRoots.ATOMIC_LONGS, name);
        return longs.get(key, () -> new StoredLong(context, name, key));
    }

    <T> AtomicValue<T> atomicValue(String name, ValueCodec<T> codec, T initial) {
        return new StoredValue<>(
                context, "atomic value", name, RecipeKeys.of(RecipeRoots.ATOMIC_VALUES, name), codec, initial);
    }

    IdGenerator idGenerator(String name, long floor) {
        if (floor < 0 || floor > MAX_FLOOR) {
            throw new IllegalArgumentException("the floor of ids must be 0 to " + MAX_FLOOR + ", but is " + floor);
        }
        Key key = RecipeKeys.of(RecipeRoots.IDS, name);
        return generators.get(
                new GeneratorId(key, floor),
                () -> new ReservedIds(
                        context, name, new IdBlocks(context, key, RecipeKeys.of(RecipeRoots.ID_FLOORS, name), floor)));
    }
}
