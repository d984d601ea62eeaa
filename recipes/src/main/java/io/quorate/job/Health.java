package io.quorate.job;

import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.JobSnapshot.Run;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an instance on which a scheduled job's task has failed leaves the next runs to other instances.
 *
 * <p>Instances lead the job in turn. Each leadership has a higher fencing token, which its run records. To <i>yield</i>
 * is to give up the leadership without a run. The instance yields the next run, and further ones while they succeed,
 * which shows that the fault is its own. After successive failures it yields 4, 16 and then 64 runs, and tries one in
 * between. Confined to the job's serial executor, except for {@link #lastFailure()}.
 */
final class Health {

    private static final int FIRST_YIELD = 4;
    private static final int LONGEST_YIELD = 64;

    /** The instance yields only if one of this many latest runs has succeeded. Other instances may be failing too. */
    private static final int RECENT_RUNS = 3;

    /** If the leadership comes back so soon and without a run, no other instance wants it. */
    private static final Duration ALONE_WITHIN = Duration.ofMinutes(1);

    private static final Duration CLOCK_WARNING_INTERVAL = Duration.ofMinutes(10);

    private volatile @Nullable Throwable lastFailure;

    /** Why the backend refuses this instance's write. It is only reported, and has no effect on yielding. */
    private volatile @Nullable Throwable refusal;

    /** The token of the latest run that failed on this instance. */
    private long failedToken;

    private int runsToYield;
    private int runsYielded;

    /** The token of the latest run when this instance yielded last. */
    private long yieldedAfter;

    private long yieldedAtNanos;
    private @Nullable Long warnedOfClockAtNanos;

    void succeeded() {
        lastFailure = null;
        runsToYield = 0;
    }

    void failed(long token, Throwable cause) {
        lastFailure = cause;
        failedToken = token;
        runsToYield = runsToYield == 0 ? FIRST_YIELD : Math.min(LONGEST_YIELD, runsToYield * 4);
        runsYielded = 0;
    }

    /** Sets why the backend refuses a write that the instance keeps repeating; {@code null} when that ends. */
    void setRefusal(@Nullable Throwable cause) {
        refusal = cause;
    }

    /**
     * Returns whether the instance should give up the leadership of the job, which it has just gained. If so, it counts
     * the run as yielded.
     */
    boolean shouldYield(JobRecord record, long nowNanos) {
        List<Run> recent = record.runs().stream()
                .filter(run -> run.outcome() != Outcome.SKIPPED && run.token() > failedToken)
                .limit(RECENT_RUNS)
                .toList();
        boolean othersFail = !recent.isEmpty() && recent.stream().noneMatch(run -> run.outcome() == Outcome.SUCCEEDED);
        if (lastFailure == null || othersFail) {
            return false;
        }
        long latest = recent.isEmpty() ? failedToken : recent.get(0).token();
        // Count each run once: the leadership may return to this instance several times between two runs.
        if (latest != yieldedAfter) {
            if (runsYielded == runsToYield) {
                return false;
            }
            runsYielded++;
        } else if (nowNanos - yieldedAtNanos < ALONE_WITHIN.toNanos()) {
            return false;
        }
        yieldedAfter = latest;
        yieldedAtNanos = nowNanos;
        return true;
    }

    /**
     * Returns whether it is time to log that this instance's clock is behind. If so, it counts the warning as logged.
     */
    boolean shouldWarnOfClock(long nowNanos) {
        if (warnedOfClockAtNanos != null && nowNanos - warnedOfClockAtNanos < CLOCK_WARNING_INTERVAL.toNanos()) {
            return false;
        }
        warnedOfClockAtNanos = nowNanos;
        return true;
    }

    /** Returns the refusal, or else the failure of the task on this instance, unless it has succeeded here since. */
    Optional<Throwable> lastFailure() {
        return Optional.ofNullable(refusal).or(() -> Optional.ofNullable(lastFailure));
    }
}
