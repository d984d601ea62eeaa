/**
 * Circuit breakers, which stop your application from calling a service that keeps failing.
 *
 * <p>Start with {@link io.quorate.breaker.CircuitBreaker}. Each instance of your application has its own breaker, and
 * the instances take turns to test whether the service has recovered. The package {@link io.quorate.breaker.guard} has
 * a separate breaker for the requests that one process sends to Quorate's backend.
 *
 * <p>The internal package {@code circuit} has the state machine of one instance, and {@code sharing} connects it to the
 * other instances.
 */
@NullMarked
package io.quorate.breaker;

import org.jspecify.annotations.NullMarked;
