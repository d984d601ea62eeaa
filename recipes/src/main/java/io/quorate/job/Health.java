package io.quorate.job;

import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.JobSnapshot.Run;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an instance whose task has failed leaves the next runs to the others.
 *
 * <p>The instance yields only while runs succeed elsewhere, which shows that the fault is its own. It yields 4, 16 and
 * then 64 runs after successive failures, and tries one in between. Confined to the job's serial executor, except for
 * {@link #degradation()}.
 */
final class Health {

    private static final int FIRST_YIELD = 4;
    private static final int LONGEST_YIELD = 64;

    /** One of so many latest runs must have succeeded. The others may be the attempts of further failing instances. */
    private static final int RECENT_RUNS = 3;

    /** If the leadership returns so soon and without a run, no other instance wants it. */
    private static final Duration ALONE_WITHIN = Duration.ofMinutes(1);

    private @Nullable Throwable failure;
    private long failedToken;
    private int runsToYield;
    private int runsYielded;

    /** The token of the latest run when this instance yielded last. */
    private long yieldedAfter;

    private long yieldedAtNanos;
    private volatile @Nullable Throwable degradation;

    void succeeded() {
        failure = null;
        degradation = null;
        runsToYield = 0;
    }

    void failed(long token, Throwable cause) {
        failure = cause;
        failedToken = token;
        runsToYield = runsToYield == 0 ? FIRST_YIELD : Math.min(LONGEST_YIELD, runsToYield * 4);
        runsYielded = 0;
    }

    /** Returns whether the instance should give up the term that has just begun. */
    boolean shouldYield(JobRecord record, long nowNanos) {
        List<Run> recent = record.runs().stream()
                .filter(run -> run.outcome() != Outcome.SKIPPED && run.token() > failedToken)
                .limit(RECENT_RUNS)
                .toList();
        if (failure == null || recent.stream().noneMatch(run -> run.outcome() == Outcome.SUCCEEDED)) {
            return false;
        }
        long latest = recent.get(0).token();
        boolean isNewRun = latest != yieldedAfter;
        if (isNewRun ? runsYielded >= runsToYield : nowNanos - yieldedAtNanos < ALONE_WITHIN.toNanos()) {
            return false;
        }
        runsYielded += isNewRun ? 1 : 0;
        yieldedAfter = latest;
        yieldedAtNanos = nowNanos;
        degradation = failure;
        return true;
    }

    /** Returns the failure for which this instance has yielded, until one of its runs succeeds. */
    Optional<Throwable> degradation() {
        return Optional.ofNullable(degradation);
    }
}
