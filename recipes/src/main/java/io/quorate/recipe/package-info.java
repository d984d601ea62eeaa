/**
 * The types on which all recipes are built. A <i>recipe</i> is a tool for coordination, such as a lock. Unless you
 * write your own recipe, you need only the four stable types: {@link io.quorate.recipe.RecipeHost},
 * {@link io.quorate.recipe.RecipeHandle}, {@link io.quorate.recipe.CompetingRecipe} and
 * {@link io.quorate.recipe.RecipeState}.
 *
 * <ul>
 *   <li>{@link io.quorate.recipe.RecipeContext} connects a recipe to its client: sessions, threads, time and events.
 *   <li>{@link io.quorate.recipe.Recipe} manages the life cycle of a recipe that works in the background until it is
 *       closed.
 *   <li>{@link io.quorate.recipe.SessionLoop}, {@link io.quorate.recipe.PersistentWatch} and
 *       {@link io.quorate.recipe.PersistentTicket} resume their work with a new session after the client's session has
 *       expired.
 *   <li>{@link io.quorate.recipe.Listeners} calls the user's code, and {@link io.quorate.recipe.Timer} delays a task.
 * </ul>
 *
 * <p>A recipe's code runs in three places. The <i>event loop</i> is the thread that completes a session's futures, and
 * code on that thread must not block. The recipe's <i>serial executor</i> runs one task at a time, so the recipe's
 * state needs no lock. It has no thread of its own, and uses the threads that submit the tasks. The client's
 * <i>callback executor</i> runs the user's code.
 */
@ForAuthors
@NullMarked
package io.quorate.recipe;

import io.quorate.ForAuthors;
import org.jspecify.annotations.NullMarked;
