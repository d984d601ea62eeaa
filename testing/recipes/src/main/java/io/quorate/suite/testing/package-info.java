/** Binds the contracts of all recipes to a backend, and lets their tests run at the same time. */
@NullMarked
package io.quorate.suite.testing;

import org.jspecify.annotations.NullMarked;
