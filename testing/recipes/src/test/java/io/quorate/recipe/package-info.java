@NullMarked
package io.quorate.recipe;

import org.jspecify.annotations.NullMarked;
