package io.quorate.breaker;

import io.quorate.breaker.CircuitBreaker.CallCounts;
import java.util.Collection;

/**
 * Decides whether calls fail too often. Pure.
 *
 * @param forAll whether the breaker opens for all instances
 * @param alone whether it opens for this instance alone, whose calls fail while those of most others do not
 * @param isPreliminary whether the other instances may still publish calls that change the decision: so far there are
 *     none
 */
record OpeningDecision(boolean forAll, boolean alone, boolean isPreliminary) {

    /**
     * Judges the calls of all instances.
     *
     * @param own the calls of this instance
     * @param others the calls that the others have published in the same epoch
     */
    static OpeningDecision of(CallCounts own, Collection<CallCounts> others, CircuitBreakerOptions options) {
        CallCounts total = others.stream().reduce(own, CallCounts::plus);
        int active =
                active(own) + others.stream().mapToInt(OpeningDecision::active).sum();
        int votes = vote(own, options)
                + others.stream().mapToInt(other -> vote(other, options)).sum();
        int needed = options.minimumVotingInstances() == 0 ? active / 2 + 1 : options.minimumVotingInstances();
        boolean forAll = isOver(total, options) && votes >= needed;
        return new OpeningDecision(
                forAll, !forAll && isOver(own, options), others.isEmpty() && options.minimumVotingInstances() == 0);
    }

    private static int active(CallCounts counts) {
        return counts.calls() > 0 ? 1 : 0;
    }

    private static int vote(CallCounts counts, CircuitBreakerOptions options) {
        return votes(counts, options) ? 1 : 0;
    }

    /** Returns whether the calls of one instance are a vote for opening the breaker. */
    static boolean votes(CallCounts counts, CircuitBreakerOptions options) {
        return counts.calls() > 0 && exceedsARatio(counts, options);
    }

    /** Returns whether there are enough calls, and too many of them failed or were slow. */
    static boolean isOver(CallCounts counts, CircuitBreakerOptions options) {
        return counts.calls() >= options.requestVolumeThreshold() && exceedsARatio(counts, options);
    }

    private static boolean exceedsARatio(CallCounts counts, CircuitBreakerOptions options) {
        return counts.failures() >= options.failureRatio() * counts.calls()
                || (!options.minimumResponseTime().isZero() && counts.slow() >= options.slowRatio() * counts.calls());
    }
}
