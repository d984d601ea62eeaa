/**
 * Shares the trial calls and the overrides of circuit breakers between instances. Internal, and exported only to the
 * module for Resilience4j.
 *
 * <p>{@code Sharing} connects one breaker, ours or that of another library, to the other instances. It publishes a
 * {@code Report}, and reads theirs from the client's {@code BreakerWatch}. {@code TrialTurns} decides which instance
 * makes the next trial. The backend stores no common state, only the reports and an operator's override.
 *
 * <p>{@code SharedCircuitBreaker} joins a circuit and its sharing. The {@code BreakerRegistry} has one for each name.
 */
@NullMarked
package io.quorate.breaker.internal.sharing;

import org.jspecify.annotations.NullMarked;
