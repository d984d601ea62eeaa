/**
 * Runs one call of an annotated method under its lease. Internal.
 *
 * <p>{@code LeasedCalls} creates the interceptors. {@code LockedMethod} and {@code LeaderOnlyMethod} handle blocking
 * methods, and record their leases in {@code ThreadLeases}. {@code AsyncMethod} handles futures, {@code Mono}s and
 * coroutines. It describes each call as an {@code AsyncCall}, whose lease lasts until its {@code AsyncWork} completes.
 */
@NullMarked
package io.quorate.spring.internal.calls;

import org.jspecify.annotations.NullMarked;
