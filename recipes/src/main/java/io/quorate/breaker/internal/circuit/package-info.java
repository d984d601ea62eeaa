/**
 * The state machine of an ordinary circuit breaker, which knows nothing of the backend. Internal.
 *
 * <p>A {@code Circuit} is in one {@code Phase} at a time. While it is closed, a {@code CallWindow} counts its calls,
 * and {@code RecentCalls} decides whether they open it. The shared breaker and the guarded backend each wrap one.
 */
@NullMarked
package io.quorate.breaker.internal.circuit;

import org.jspecify.annotations.NullMarked;
