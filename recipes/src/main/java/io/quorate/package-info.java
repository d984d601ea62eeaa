/**
 * The entry point: {@link io.quorate.Quorate} opens a client on a backend and hands out recipes.
 *
 * <p>The API of all packages is stable, unless it is marked {@link io.quorate.Incubating} or
 * {@link io.quorate.ForAuthors}.
 */
@NullMarked
package io.quorate;

import org.jspecify.annotations.NullMarked;
