/** Tests of shared Resilience4j circuit breakers. */
@NullMarked
package io.quorate.spring.resilience4j;

import org.jspecify.annotations.NullMarked;
