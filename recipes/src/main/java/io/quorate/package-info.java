/**
 * The entry point: {@link io.quorate.Quorate} connects to a backend, such as PostgreSQL, and creates locks and the
 * other tools for coordination.
 *
 * <p>Most applications need only these types:
 *
 * <ul>
 *   <li>locks: {@link io.quorate.lock.DistributedLock} and {@link io.quorate.lease.LockLease};
 *   <li>leader election: {@link io.quorate.leader.LeaderElection} and {@link io.quorate.leader.Leadership};
 *   <li>live configuration: {@link io.quorate.config.ConfigWatcher}, {@link io.quorate.config.ConfigSnapshot},
 *       {@link io.quorate.config.ConfigPublisher} and {@link io.quorate.config.ConfigUpdate};
 *   <li>circuit breakers: {@link io.quorate.breaker.CircuitBreaker} and
 *       {@link io.quorate.breaker.CircuitBreakerOptions};
 *   <li>failures: {@link io.quorate.QuorateException}, whose {@code outcome()} says whether a retry is safe.
 * </ul>
 *
 * <p>The API of all packages is stable, unless it is marked {@link io.quorate.Incubating} or
 * {@link io.quorate.ForAuthors}.
 */
@NullMarked
package io.quorate;

import org.jspecify.annotations.NullMarked;
