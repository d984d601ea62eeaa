/** Shares the state of Resilience4j's circuit breakers among all instances. */
@Incubating
@NullMarked
package io.quorate.resilience4j;

import io.quorate.Incubating;
import org.jspecify.annotations.NullMarked;
