package io.quorate.breaker;

import io.quorate.breaker.CircuitBreaker.CallCounts;

/**
 * The calls by which a breaker judges.
 *
 * @param streak the number of bad calls that no good one has followed
 */
record RecentCalls(CallCounts counts, long streak) {

    static final RecentCalls NONE = new RecentCalls(CallCounts.NONE, 0);

    RecentCalls plus(RecentCalls other) {
        return new RecentCalls(counts.plus(other.counts), streak + other.streak);
    }

    /** Returns whether these calls open a closed breaker. */
    boolean open(CircuitBreakerOptions options) {
        int inARow = options.consecutiveFailureThreshold();
        return counts.calls() >= options.minimumNumberOfCalls()
                && (reachARate(options) || (inARow > 0 && streak >= inARow));
    }

    boolean reachARate(CircuitBreakerOptions options) {
        return 100.0 * counts.failures() >= options.failureRateThreshold() * counts.calls()
                || 100.0 * counts.slow() >= options.slowCallRateThreshold() * counts.calls();
    }
}
