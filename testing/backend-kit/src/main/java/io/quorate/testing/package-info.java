/** Base classes for the contracts of all recipes. */
@NullMarked
package io.quorate.testing;

import org.jspecify.annotations.NullMarked;
