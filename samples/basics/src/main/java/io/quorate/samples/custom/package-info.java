/** Recipes that an application writes itself, on the exported types of the library. */
@NullMarked
package io.quorate.samples.custom;

import org.jspecify.annotations.NullMarked;
