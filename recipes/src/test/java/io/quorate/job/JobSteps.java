package io.quorate.job;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.job.DueTimes.Decision;
import io.quorate.job.DueTimes.Runner;
import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.JobSnapshot.Run;
import io.quorate.job.ScheduledJob.MissedRuns;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Takes the record of a job through the steps of its instances, without a backend. */
final class JobSteps {

    static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
    static final Schedule EACH_MINUTE = Schedule.every(Duration.ofMinutes(1));
    static final Schedule EACH_HOUR = Schedule.every(Duration.ofHours(1));
    static final JobRecord NEW_JOB = JobRecord.beginningAt(NOON);

    private JobSteps() {}

    /** Returns an instant after noon. */
    static Instant at(int minutes, int seconds) {
        return NOON.plusSeconds(60L * minutes + seconds);
    }

    /** Returns settings that repeat lost runs, with a tolerance of five minutes. */
    static JobSettings settings(MissedRuns missed) {
        return new JobSettings(
                missed, Duration.ofMinutes(5), true, 0, Duration.ofSeconds(1), Duration.ofSeconds(10), () -> NOON);
    }

    /** Returns an instance that started at noon. */
    static DueTimes instance(Schedule schedule, MissedRuns missed) {
        DeployedSchedule deployed = new DeployedSchedule(schedule);
        deployed.started(NOON);
        return new DueTimes(deployed, settings(missed));
    }

    static Runner term(long token) {
        return new Runner("a", token);
    }

    /** Claims the run that is due, and records its success. */
    static JobRecord succeed(DueTimes instance, JobRecord record, long token, Instant now) {
        Decision claim = instance.claim(record, term(token), now);
        Run run = DueTimes.withOutcome(claim.run().orElseThrow(), Outcome.SUCCEEDED, Duration.ZERO, "");
        return instance.ended(claim.record(), run, claim.requested(), term(token), now);
    }

    static Run run(Instant dueAt, Outcome outcome, long token) {
        return new Run(dueAt, dueAt, outcome, "a", token, dueAt, Duration.ZERO, "");
    }

    static List<Run> skipped(JobRecord record) {
        return record.runs().stream()
                .filter(run -> run.outcome() == Outcome.SKIPPED)
                .toList();
    }

    static Entry entry(JobRecord record, long revision) {
        return new Entry(Key.of("/jobs/entries/x"), record.format(), 1, revision, null, NOON);
    }
}
