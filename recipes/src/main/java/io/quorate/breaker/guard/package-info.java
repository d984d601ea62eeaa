/**
 * A circuit breaker around the backend itself, for one process: {@link io.quorate.breaker.guard.GuardedBackend}.
 *
 * <p>Each {@code GuardedSession} passes its operations through the one {@code BackendCircuit}, which also checks the
 * members and makes the trial calls.
 */
@Incubating
@NullMarked
package io.quorate.breaker.guard;

import io.quorate.Incubating;
import org.jspecify.annotations.NullMarked;
