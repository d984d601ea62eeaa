package io.quorate.job;

import io.quorate.job.ScheduledJob.MissedRuns;
import java.time.Duration;
import java.time.InstantSource;

/**
 * The settings of a job on one instance; see {@link ScheduledJob.Builder}.
 *
 * @param retries how often a task that fails runs again
 * @param retryDelay the pause before the first retry
 */
record JobSettings(
        MissedRuns missedRuns,
        Duration tolerance,
        boolean repeatLostRuns,
        int retries,
        Duration retryDelay,
        Duration closeTimeout,
        InstantSource clock) {}
