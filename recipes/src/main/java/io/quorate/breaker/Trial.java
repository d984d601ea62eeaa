package io.quorate.breaker;

import io.quorate.breaker.CircuitBreaker.CallCounts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The probes with which one instance tests whether the service has recovered. Guarded by the breakers' lock.
 *
 * <p>The first probe runs alone, so a dead service receives one call. After its success, the calls of the next second
 * follow as further probes, and their rates decide. So frequent calls confirm a recovery, and rare calls do not delay
 * it.
 */
final class Trial {

    private static final long CONFIRMATION_NANOS = Duration.ofSeconds(1).toNanos();

    /** The result of a trial. */
    enum Verdict {
        PENDING,
        PASSED,
        FAILED
    }

    /** The probes that have neither ended nor timed out, the oldest first. */
    private final Deque<Probe> running = new ArrayDeque<>();

    private CallCounts answers = CallCounts.NONE;
    private boolean hasSuccess;
    private boolean hasBadAnswer;
    private long confirmedNanos = Long.MAX_VALUE;
    private Verdict verdict = Verdict.PENDING;

    /** One call of a trial. Its owner calls one of the methods, once. */
    final class Probe {

        private final long timeoutNanos;

        private Probe(long timeoutNanos) {
            this.timeoutNanos = timeoutNanos;
        }

        /**
         * Records the outcome.
         *
         * @return whether it shows that the trial has failed only because the service takes longer than the timeout
         */
        boolean end(boolean hasFailed, boolean isSlow, long now) {
            hasBadAnswer |= hasFailed || isSlow;
            if (running.remove(this)) {
                answers = answers.plus(new CallCounts(1, hasFailed ? 1 : 0, isSlow ? 1 : 0));
                if (!hasSuccess && !hasBadAnswer) {
                    hasSuccess = true;
                    confirmedNanos = now + CONFIRMATION_NANOS;
                }
            }
            return verdict == Verdict.FAILED && !hasBadAnswer;
        }

        /** Lets another call be the probe. */
        void release() {
            running.remove(this);
        }
    }

    /**
     * Returns a probe, or null if there is none for this call.
     *
     * @param size the largest number of probes
     */
    @Nullable
    Probe take(int size, long now, CircuitBreakerOptions options) {
        boolean hasRoom = answers.calls() + running.size() < (hasSuccess ? size : 1);
        if (!hasRoom || now >= confirmedNanos || verdict != Verdict.PENDING) {
            return null;
        }
        running.addLast(new Probe(now + options.probeTimeout().toNanos()));
        return running.getLast();
    }

    /** Returns the result. Once it is not pending, it never changes. */
    Verdict verdict(int size, long now, CircuitBreakerOptions options) {
        while (!running.isEmpty() && now >= running.getFirst().timeoutNanos) {
            running.removeFirst();
            answers = answers.plus(new CallCounts(1, 1, 0));
        }
        if (verdict == Verdict.PENDING && answers.calls() > 0) {
            boolean isOver = !hasSuccess || answers.calls() >= size || (running.isEmpty() && now >= confirmedNanos);
            CallCounts atBest = isOver ? answers : new CallCounts(size, answers.failures(), answers.slow());
            if (OpeningDecision.reachesARate(atBest, options)) {
                verdict = Verdict.FAILED;
            } else if (isOver) {
                verdict = Verdict.PASSED;
            }
        }
        return verdict;
    }

    /** Returns the time at which a pending verdict may change without an answer, or {@link Long#MAX_VALUE}. */
    long dueNanos() {
        return running.isEmpty() ? confirmedNanos : running.getFirst().timeoutNanos;
    }

    boolean hasBegun() {
        return answers.calls() > 0 || !running.isEmpty();
    }
}
