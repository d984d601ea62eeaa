/** Shares the Resilience4j circuit breakers of a Spring Boot application. */
@Incubating
@NullMarked
package io.quorate.spring.resilience4j;

import io.quorate.Incubating;
import org.jspecify.annotations.NullMarked;
