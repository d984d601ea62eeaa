package io.quorate.value;

import io.quorate.Key;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;

/**
 * The values of one client. While a number or a generator is in use, all callers get the same object, so that additions
 * are merged and reserved ids are not wasted.
 */
public final class SharedValues {

    /** Where the numbers are. */
    public static final Key LONGS = Key.of("/atomic-longs");

    /** Where the other values are. */
    public static final Key VALUES = Key.of("/atomic-values");

    /** Where the generators of ids are. */
    public static final Key IDS = Key.of("/ids");

    /**
     * Where the copies of their floors are. Not below {@link #IDS}, so that one recursive deletion cannot remove both.
     */
    private static final Key ID_FLOORS = Key.of("/id-floors");

    /**
     * Leaves half of all numbers to the ids. The backend keeps a floor for ever, so that a mistake would end all
     * generators.
     */
    private static final long MAX_FLOOR = Long.MAX_VALUE / 2;

    private final RecipeContext context;
    private final WeakValues<Key, DistributedAtomicLong> longs = new WeakValues<>();
    private final WeakValues<GeneratorId, IdGenerator> generators = new WeakValues<>();

    private record GeneratorId(Key key, long floor) {}

    /** Creates it without a value. */
    public SharedValues(RecipeContext context) {
        this.context = context;
    }

    /** See {@link io.quorate.Quorate#atomicLong}. */
    public DistributedAtomicLong atomicLong(String name) {
        Key key = RecipeKeys.of(LONGS, name);
        return longs.get(key, () -> new StoredLong(context, name, key));
    }

    /** See {@link io.quorate.Quorate#atomicValue}. */
    public <T> AtomicValue<T> atomicValue(String name, ValueCodec<T> codec, T initial) {
        return new StoredValue<>(context, "atomic value", name, RecipeKeys.of(VALUES, name), codec, initial);
    }

    /** See {@link io.quorate.Quorate#idGenerator(String, long)}. */
    public IdGenerator idGenerator(String name, long floor) {
        if (floor < 0 || floor > MAX_FLOOR) {
            throw new IllegalArgumentException("the floor of ids must be 0 to " + MAX_FLOOR + ", but is " + floor);
        }
        Key key = RecipeKeys.of(IDS, name);
        return generators.get(
                new GeneratorId(key, floor),
                () -> new ReservedIds(
                        context, name, new IdBlocks(context, key, RecipeKeys.of(ID_FLOORS, name), floor)));
    }
}
