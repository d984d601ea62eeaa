/** The first program of the README. */
@NullMarked
package io.quorate.samples.first;

import org.jspecify.annotations.NullMarked;
