package io.quorate.breaker;

import io.quorate.breaker.CircuitBreaker.CallCounts;

/**
 * The calls of one instance within its sliding window.
 *
 * @param streak the number of its latest calls that have all failed, or have all been slow
 */
record RecentCalls(CallCounts counts, long streak) {

    static final RecentCalls NONE = new RecentCalls(CallCounts.NONE, 0);
}
