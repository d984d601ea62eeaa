package io.quorate;

import io.quorate.api.testing.ApiContract;
import io.quorate.recipe.CompetingRecipe;
import io.quorate.recipe.RecipeHandle;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.RecipeState;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import java.util.Set;

final class ApiTest extends ApiContract {

    /** Applications use these types of the authors' packages. */
    @Override
    protected Set<Class<?>> stableExceptions() {
        return Set.of(
                Backend.class,
                Backends.class,
                CompetingRecipe.class,
                RecipeHost.class,
                RecipeHandle.class,
                RecipeState.class);
    }
}
