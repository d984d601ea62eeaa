package io.quorate.job;

import static io.quorate.job.JobSteps.EACH_HOUR;
import static io.quorate.job.JobSteps.EACH_MINUTE;
import static io.quorate.job.JobSteps.NEW_JOB;
import static io.quorate.job.JobSteps.at;
import static io.quorate.job.JobSteps.instance;
import static io.quorate.job.JobSteps.run;
import static io.quorate.job.JobSteps.skipped;
import static io.quorate.job.JobSteps.succeed;
import static io.quorate.job.JobSteps.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.job.DueTimes.Decision;
import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.JobSnapshot.Run;
import io.quorate.job.ScheduledJob.MissedRuns;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Due times that pass during an absence, a pause, or the deletion of the entry. */
final class MissedDueTimesTest {

    private final DueTimes minutely = instance(EACH_MINUTE, MissedRuns.LATEST);

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void skipPolicyRunsUpToTheEndOfTheTolerance(int nanosBeyond, boolean runs) {
        Decision claim = instance(EACH_HOUR, MissedRuns.SKIP)
                .claim(NEW_JOB, term(1), at(65, 0).plusNanos(nanosBeyond));

        assertThat(claim.run().isPresent()).isEqualTo(runs);
    }

    @Test
    void latestDueTimeReplacesOnlyThoseOfItsSchedule() {
        JobRecord waiting = JobRecord.beginningAt(at(1, 30)).withOverdue(List.of(at(1, 0), at(1, 30)));

        Decision claim = minutely.claim(waiting, term(1), at(10, 0));

        assertThat(claim.run().map(Run::dueAt)).contains(at(1, 30));
        assertThat(claim.record().overdue()).containsExactly(at(10, 0));
    }

    /** An outage delays the claim of minute 1 until 4:30. Only minute 5 passes during the run. */
    @ParameterizedTest
    @CsvSource({"ALL, 3", "LATEST, 1"})
    void dueTimesDuringASlowClaimCountAsMissed(MissedRuns policy, int kept) {
        DueTimes instance = instance(EACH_MINUTE, policy);
        JobRecord claimed = instance.claim(NEW_JOB, term(1), at(1, 0)).record();
        Run late = new Run(at(1, 0), at(1, 0), Outcome.SUCCEEDED, "a", 1, at(4, 30), Duration.ofMinutes(1), "");

        JobRecord record = instance.ended(claimed, late, false, term(1), at(5, 30));

        assertThat(record.overdue()).hasSize(kept).endsWith(at(4, 0));
    }

    @Test
    void slowClaimDoesNotLengthenABacklog() {
        JobRecord behind = JobRecord.beginningAt(at(2, 0)).withOverdue(List.of(at(1, 0), at(2, 0)));
        JobRecord claimed = minutely.claim(behind, term(1), at(2, 30)).record();
        Run late = new Run(at(1, 0), at(1, 0), Outcome.SUCCEEDED, "a", 1, at(3, 30), Duration.ZERO, "");

        JobRecord record = minutely.ended(claimed, late, false, term(1), at(3, 30));

        assertThat(record.overdue()).containsExactly(at(2, 0));
    }

    @Test
    void backlogDoesNotGrowBeyondAHundred() {
        DueTimes all = instance(EACH_MINUTE, MissedRuns.ALL);
        List<Instant> backlog =
                IntStream.range(-98, 0).mapToObj(minute -> at(minute, 0)).toList();

        JobRecord record =
                all.claim(NEW_JOB.withOverdue(backlog), term(1), at(5, 0)).record();

        assertThat(record.overdue()).hasSize(99).endsWith(at(4, 0), at(5, 0));
        assertThat(skipped(record)).extracting(Run::dueAt, Run::lastDueAt).containsExactly(tuple(at(1, 0), at(3, 0)));
    }

    @Test
    void earlierRunsDoNotUseUpTheRepetitions() {
        JobRecord record = NEW_JOB;
        for (int minute = 1; minute <= 4; minute++) {
            record = succeed(minutely, record, minute, at(minute, 0));
        }
        JobRecord crashed = minutely.claim(record, term(5), at(5, 0)).record();

        assertThat(minutely.claim(crashed, term(6), at(5, 10)).run().map(Run::dueAt))
                .contains(at(5, 0));
    }

    @Test
    void dueTimeOfAPauseDuringARequestedRunIsSkipped() {
        Decision claim = minutely.claim(NEW_JOB.withRequest(Optional.of(at(0, 30))), term(1), at(0, 30));
        Run success = run(at(0, 30), Outcome.SUCCEEDED, 1);

        JobRecord record = minutely.ended(claim.record().resumed(at(1, 10)), success, true, term(1), at(1, 20));

        assertThat(record.overdue()).isEmpty();
        assertThat(skipped(record)).extracting(Run::reason).containsExactly("the job was paused");
    }

    @Test
    void pauseBeforeTheFirstDecisionRecordsItsDueTimes() {
        JobRecord record =
                minutely.claim(NEW_JOB.resumed(at(2, 10)), term(1), at(2, 20)).record();

        assertThat(skipped(record)).extracting(Run::reason).containsExactly("the job was paused");
    }

    /** The clock was set back to minute 3. A scheduled run shows that minute 4 has run; a request shows nothing. */
    @ParameterizedTest
    @CsvSource({"false, 6", "true, 4"})
    void entryDeletedDuringARunResumesAfterItsDueTime(boolean requested, int nextMinute) {
        Run success = run(at(5, requested ? 30 : 0), Outcome.SUCCEEDED, 1);

        JobRecord record = minutely.ended(JobRecord.beginningAt(at(3, 0)), success, requested, term(1), at(3, 0));

        assertThat(record.nextDueAt()).contains(at(nextMinute, 0));
    }

    @Test
    void requestsAtOneInstantGetDistinctDueTimes() {
        JobRecord record = NEW_JOB;
        for (int token = 1; token <= 3; token++) {
            record = succeed(minutely, record.withRequest(Optional.of(at(0, 30))), token, at(0, 30));
        }

        assertThat(record.runs()).extracting(Run::dueAt).hasSize(3).doesNotHaveDuplicates();
    }
}
