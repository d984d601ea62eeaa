/** Contracts that all recipes share, such as those about failing executors and the first use of a name. */
@NullMarked
package io.quorate.recipes.testing;

import org.jspecify.annotations.NullMarked;
