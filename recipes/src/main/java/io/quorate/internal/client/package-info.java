/**
 * Implements {@link io.quorate.recipe.RecipeContext}: the sessions, threads and events of one client. Only
 * {@link io.quorate.Quorate}, its {@code Admin} and the backups use this package, which is no API.
 */
@NullMarked
package io.quorate.internal.client;

import org.jspecify.annotations.NullMarked;
