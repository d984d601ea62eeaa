/** Base classes for the contracts of all recipes. */
@ForAuthors
@NullMarked
package io.quorate.testing;

import io.quorate.ForAuthors;
import org.jspecify.annotations.NullMarked;
