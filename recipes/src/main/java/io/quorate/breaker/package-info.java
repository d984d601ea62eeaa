/**
 * Circuit breakers.
 *
 * <p>A {@link io.quorate.breaker.CircuitBreaker} protects a service, and all instances of an application share its
 * state. A {@link io.quorate.breaker.GuardedBackend} protects the coordination service itself, for one process.
 *
 * <h2>Implementation</h2>
 *
 * <p>A call reads one {@code Gate}, an immutable decision in a volatile field, and adds to the counters of the bucket
 * that the gate names. All other work runs on the event loop of the session:
 *
 * <pre>
 *   watch batch ──▶ BreakerEntries ──▶ CircuitState.next ───▶ commit, which expects the revision that was read
 *                         │                                              │
 *                         └──▶ Gate  ◀── LocalCircuit (this instance)    └──▶ the watch reports it to all instances
 * </pre>
 *
 * <p>{@code BreakerEntries} depends only on the entries at one revision, so two instances never disagree about the same
 * revision. A {@code StateSync} connects an instance to the shared state for the time of one session. Without one, the
 * instance decides alone.
 */
@NullMarked
package io.quorate.breaker;

import org.jspecify.annotations.NullMarked;
