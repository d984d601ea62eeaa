/**
 * Circuit breakers.
 *
 * <p>A {@link io.quorate.breaker.CircuitBreaker} protects a service, and all instances of an application share its
 * state. A {@link io.quorate.breaker.GuardedBackend} protects the coordination service itself, for one process.
 *
 * <h2>Implementation</h2>
 *
 * <p>A call reads one {@code Gate}, an immutable decision in a volatile field, and counts in the {@code CallWindow}
 * that the gate names. A {@code Circuit} computes the gate after each event:
 *
 * <pre>
 *   BreakerWatch ──▶ BreakerEntries ──▶ Circuit ──▶ StateSync, Permits ──▶ commit, which the watch reports to all
 *                                        ▲   │
 *           CallWindow, LocalCircuit ────┘   └──▶ Gate
 * </pre>
 *
 * <p>{@code OpeningDecision} says when a breaker opens, {@code Permits} which instances probe, and {@code Trial} when
 * it closes. Without a current watch, the {@code LocalCircuit} decides alone.
 */
@NullMarked
package io.quorate.breaker;

import org.jspecify.annotations.NullMarked;
