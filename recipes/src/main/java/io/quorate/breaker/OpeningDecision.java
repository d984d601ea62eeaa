package io.quorate.breaker;

import io.quorate.breaker.CircuitBreaker.CallCounts;
import java.util.List;

/**
 * Decides whether calls fail too often. Pure.
 *
 * <p>There are two rules. The rates within a large window detect a service that fails in part, and ignore noise.
 * Consecutive failures detect a service that is down, long before they fill half of that window.
 */
final class OpeningDecision {

    private OpeningDecision() {}

    /** Returns whether the calls of one instance open the breaker for that instance. */
    static boolean opensAlone(RecentCalls calls, CircuitBreakerOptions options) {
        int streak = options.consecutiveFailureThreshold();
        return calls.counts().calls() >= options.minimumNumberOfCalls()
                && (reachesARate(calls.counts(), options) || (streak > 0 && calls.streak() >= streak));
    }

    /**
     * Returns whether the breaker opens for all instances.
     *
     * @param instances the calls of each active instance; none if the breaker has rejected all its recent calls
     */
    static boolean opensForAll(List<RecentCalls> instances, CircuitBreakerOptions options) {
        return failTooOften(instances, options) || failInARow(instances, options);
    }

    private static boolean failTooOften(List<RecentCalls> instances, CircuitBreakerOptions options) {
        CallCounts total = CallCounts.NONE;
        int votes = 0;
        int open = 0;
        for (RecentCalls calls : instances) {
            boolean isOpen = opensAlone(calls, options);
            total = total.plus(calls.counts());
            open += isOpen ? 1 : 0;
            votes += isOpen || reachesARate(calls.counts(), options) ? 1 : 0;
        }
        int needed =
                options.minimumVotingInstances() == 0 ? instances.size() / 2 + 1 : options.minimumVotingInstances();
        return open >= needed || (votes >= needed && opensAlone(new RecentCalls(total, 0), options));
    }

    /**
     * With many instances, the latest call of each is all the evidence. A bare majority of those fails by chance too
     * often, so this rule needs two thirds. Each voter must also have its share of the failures. Otherwise one bad
     * instance and a single error of another would open the breaker for all.
     */
    private static boolean failInARow(List<RecentCalls> instances, CircuitBreakerOptions options) {
        int threshold = options.consecutiveFailureThreshold();
        long failures = 0;
        int votes = 0;
        for (RecentCalls calls : instances) {
            if (calls.streak() * instances.size() >= threshold) {
                failures += calls.streak();
                votes++;
            }
        }
        return threshold > 0
                && failures >= Math.max(threshold, options.minimumNumberOfCalls())
                && 3 * votes >= 2 * instances.size()
                && votes >= options.minimumVotingInstances();
    }

    /** Returns whether the calls of one instance may count as a vote for opening the breaker. */
    static boolean mayVote(RecentCalls calls, CircuitBreakerOptions options) {
        return calls.streak() > 0 || reachesARate(calls.counts(), options);
    }

    /** Returns whether too many of some calls failed or were slow, however few they are. */
    static boolean reachesARate(CallCounts counts, CircuitBreakerOptions options) {
        boolean judgesSpeed = !options.slowCallDurationThreshold().isZero();
        return counts.calls() > 0
                && (100.0 * counts.failures() >= options.failureRateThreshold() * counts.calls()
                        || (judgesSpeed && 100.0 * counts.slow() >= options.slowCallRateThreshold() * counts.calls()));
    }
}
