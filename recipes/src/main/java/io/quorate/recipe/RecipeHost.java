package io.quorate.recipe;

import io.quorate.ForAuthors;

/** Something on which recipes can be built: a {@link io.quorate.Quorate} client, or the context of another recipe. */
@FunctionalInterface
public interface RecipeHost {

    /** Returns the services of the client. Applications do not need this method; authors of recipes do. */
    @ForAuthors
    RecipeContext context();
}
