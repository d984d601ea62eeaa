package io.quorate.job;

import io.quorate.leader.Leadership;
import java.time.Instant;

/**
 * One run of a scheduled job: a {@link Leadership} with a due time.
 *
 * <p>While {@link #isHeld()} is true, no other instance runs this job. Write with the {@link #guard()} or the
 * {@link #token()}, so that a run that was cut off cannot interfere with a later one.
 */
public interface JobRun extends Leadership {

    /**
     * Returns the due time, which identifies the run. No other run of the job has it, except a repetition of this one.
     * For a run that was asked for by {@link ScheduledJob#runNow()}, it is the time of that request, or a nanosecond
     * later if another run has that one.
     */
    Instant dueAt();

    /**
     * Returns whether an earlier attempt for this due time failed or did not reach its end. It may have had some of its
     * effects. See {@link ScheduledJob.Builder#repeatLostRuns} and {@link ScheduledJob.Builder#retries}.
     */
    boolean isRepeated();
}
