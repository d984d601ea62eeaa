/** Samples of circuit breakers and of a guarded backend. */
@NullMarked
package io.quorate.samples.breaker;

import org.jspecify.annotations.NullMarked;
