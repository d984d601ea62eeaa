/**
 * Implements {@link io.quorate.recipe.RecipeContext}: the sessions, threads and events of one client. Only
 * {@link io.quorate.Quorate} and its {@code Admin} use this package, which is not exported.
 */
@NullMarked
package io.quorate.client;

import org.jspecify.annotations.NullMarked;
