/** Runnable programs that show each recipe at work, in one package for each recipe. */
@NullMarked
package io.quorate.samples;

import org.jspecify.annotations.NullMarked;
