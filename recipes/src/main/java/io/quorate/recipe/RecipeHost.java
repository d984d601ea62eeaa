package io.quorate.recipe;

import io.quorate.ForAuthors;

/**
 * The client on which a recipe is built. Where a method asks for a {@code RecipeHost}, pass your
 * {@link io.quorate.Quorate} client. Authors of recipes can also pass the context of another recipe.
 */
@FunctionalInterface
public interface RecipeHost {

    /** Returns the services of the client. Applications do not need this method; authors of recipes do. */
    @ForAuthors
    RecipeContext context();
}
