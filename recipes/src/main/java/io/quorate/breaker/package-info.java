/**
 * Circuit breakers. A {@link io.quorate.breaker.CircuitBreaker} protects a service, and the instances of an application
 * share its trial calls. {@link io.quorate.breaker.guard} protects the coordination service itself, for one process.
 *
 * <p>The internal package {@code circuit} has the state machine of one instance, and {@code sharing} connects it to the
 * other instances.
 */
@NullMarked
package io.quorate.breaker;

import org.jspecify.annotations.NullMarked;
