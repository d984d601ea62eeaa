/** Tests of circuit breakers in Spring. */
@NullMarked
package io.quorate.spring.breaker;

import org.jspecify.annotations.NullMarked;
