/** Configures circuit breakers from Spring properties. */
@NullMarked
package io.quorate.spring.breaker;

import org.jspecify.annotations.NullMarked;
