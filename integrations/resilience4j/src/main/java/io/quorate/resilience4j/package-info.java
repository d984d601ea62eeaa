/** Lets the Resilience4j circuit breakers of all instances share trial calls and overrides. */
@Incubating
@NullMarked
package io.quorate.resilience4j;

import io.quorate.Incubating;
import org.jspecify.annotations.NullMarked;
