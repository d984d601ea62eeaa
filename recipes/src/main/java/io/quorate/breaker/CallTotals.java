package io.quorate.breaker;

/** Numbers of calls for metrics. A call that hangs is slow before it has succeeded or failed. */
record CallTotals(long succeeded, long failed, long slow, long rejected) {

    static final CallTotals NONE = new CallTotals(0, 0, 0, 0);

    CallTotals plus(CallTotals other) {
        return new CallTotals(
                succeeded + other.succeeded, failed + other.failed, slow + other.slow, rejected + other.rejected);
    }

    CallTotals minus(CallTotals other) {
        return new CallTotals(
                succeeded - other.succeeded, failed - other.failed, slow - other.slow, rejected - other.rejected);
    }
}
