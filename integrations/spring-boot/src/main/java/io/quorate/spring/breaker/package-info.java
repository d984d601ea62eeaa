/** Circuit breakers that properties configure. */
@NullMarked
package io.quorate.spring.breaker;

import org.jspecify.annotations.NullMarked;
