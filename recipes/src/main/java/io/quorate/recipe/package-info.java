/**
 * The base of all recipes, for the built-in ones and for yours. An application that only uses recipes needs nothing
 * from here but the four stable types: {@link io.quorate.recipe.RecipeHost}, {@link io.quorate.recipe.RecipeHandle},
 * {@link io.quorate.recipe.CompetingRecipe} and {@link io.quorate.recipe.RecipeState}.
 *
 * <ul>
 *   <li>{@link io.quorate.recipe.RecipeContext} connects a recipe to its client: sessions, threads, time and events.
 *   <li>{@link io.quorate.recipe.Recipe} is the life cycle of a recipe that works in the background until it is closed.
 *   <li>{@link io.quorate.recipe.SessionLoop}, {@link io.quorate.recipe.PersistentWatch} and
 *       {@link io.quorate.recipe.PersistentTicket} continue on the next session when one expires.
 *   <li>{@link io.quorate.recipe.Listeners} calls the user's code, and {@link io.quorate.recipe.Timer} delays a task.
 * </ul>
 *
 * <p>Three kinds of threads run a recipe. A session's <i>event loop</i> completes its futures and must not block. The
 * recipe's <i>serial executor</i> has no thread: it runs one task at a time on whichever thread submits one, so the
 * recipe's state needs no lock. The client's <i>callback executor</i> runs the user's code.
 */
@ForAuthors
@NullMarked
package io.quorate.recipe;

import io.quorate.ForAuthors;
import org.jspecify.annotations.NullMarked;
