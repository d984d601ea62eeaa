package io.quorate.breaker.internal.circuit;

import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreakerOptions;

/**
 * The calls by which a breaker decides whether to open.
 *
 * @param failuresInARow the number of failures that no success has followed
 * @param slowInARow the number of slow calls that no faster one has followed
 */
record RecentCalls(CallCounts counts, long failuresInARow, long slowInARow) {

    /** Returns whether these calls open a closed breaker. */
    boolean open(CircuitBreakerOptions options) {
        return reachTheStreak(options)
                || (counts.calls() >= options.minimumNumberOfCalls() && reachARate(counts, options));
    }

    boolean reachTheStreak(CircuitBreakerOptions options) {
        // If the options tolerate more slow calls than failures, they also tolerate a longer series of them.
        double slowWeight = Math.min(1, options.failureRateThreshold() / options.slowCallRateThreshold());
        int inARow = options.consecutiveFailureThreshold();
        return inARow > 0 && Math.max(failuresInARow, (long) (slowInARow * slowWeight)) >= inARow;
    }

    static boolean reachARate(CallCounts counts, CircuitBreakerOptions options) {
        return 100.0 * counts.failures() >= options.failureRateThreshold() * counts.calls()
                || 100.0 * counts.slow() >= options.slowCallRateThreshold() * counts.calls();
    }
}
