/**
 * Circuit breakers.
 *
 * <p>A {@link io.quorate.breaker.CircuitBreaker} protects a service, and the instances of an application share its
 * trial calls. A {@link io.quorate.breaker.GuardedBackend} protects the coordination service itself, for one process.
 *
 * <h2>Implementation</h2>
 *
 * <ul>
 *   <li>{@code Circuit} is an ordinary breaker that knows nothing of the backend. It is in one {@code Phase} at a time.
 *   <li>{@code CallWindow} counts its recent calls.
 *   <li>{@code Sharing} connects an ordinary breaker, ours or that of another library, to the other instances. It
 *       publishes a {@code Report}, and reads theirs from the {@code BreakerWatch}. {@code TrialTurns} decides which
 *       instance makes the next trial.
 * </ul>
 *
 * <p>{@code SharedCircuitBreaker} joins a circuit and its sharing. The backend stores no common state of a breaker,
 * only the reports and an operator's override. {@code BackendCircuit} joins a circuit and a guarded backend.
 */
@NullMarked
package io.quorate.breaker;

import org.jspecify.annotations.NullMarked;
