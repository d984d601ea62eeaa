/** Circuit breakers that properties configure, and Spring Cloud's circuit breaker factory on them. */
@NullMarked
package io.quorate.spring.breaker;

import org.jspecify.annotations.NullMarked;
