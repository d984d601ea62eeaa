package io.quorate.recipes.testing;

import io.quorate.Quorate;
import io.quorate.shard.ShardOwner;
import java.net.URL;
import java.util.List;

/** Locates the jars or directories with recipes, for the tests that search the whole API. */
public final class RecipeModules {

    private RecipeModules() {}

    /** Returns the locations of all recipes. */
    public static List<URL> all() {
        return List.of(locationOf(Quorate.class), incubating());
    }

    /** Returns the location of the incubating recipes. */
    public static URL incubating() {
        return locationOf(ShardOwner.class);
    }

    private static URL locationOf(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }
}
