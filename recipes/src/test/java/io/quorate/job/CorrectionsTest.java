package io.quorate.job;

import static io.quorate.job.JobSteps.NEW_JOB;
import static io.quorate.job.JobSteps.at;
import static io.quorate.job.JobSteps.run;
import static io.quorate.job.JobSteps.settings;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.JobSnapshot.Run;
import io.quorate.job.ScheduledJob.MissedRuns;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CorrectionsTest {

    private static final Run LOST = run(at(1, 0), Outcome.LOST, 1);

    private final Corrections corrections = new Corrections(settings(MissedRuns.LATEST));

    private JobRecord corrected(Run... newestFirst) {
        return corrections.applyTo(NEW_JOB.withRuns(List.of(newestFirst)));
    }

    @Test
    void runThatNeverBeganRunsDespiteALaterSkip() {
        corrections.neverBegan(1, false);
        Run skip = run(at(2, 0), Outcome.SKIPPED, 2);

        JobRecord record = corrected(skip, LOST);

        assertThat(record.overdue()).containsExactly(at(1, 0));
        assertThat(record.runs()).containsExactly(skip);
    }

    @Test
    void runThatAnotherInstanceRepeatedIsNotSkipped() {
        corrections.neverBegan(1, false);
        Run repetition = run(at(1, 0), Outcome.RUNNING, 2);

        assertThat(corrected(repetition, LOST)).isEqualTo(NEW_JOB.withRun(repetition));
    }

    @Test
    void requestedRunThatNeverBeganIsRequestedAgain() {
        corrections.neverBegan(1, true);

        assertThat(corrected(LOST)).isEqualTo(NEW_JOB.withRequest(Optional.of(at(1, 0))));
    }

    @Test
    void skipOfTheSameTermIsNotTakenBack() {
        corrections.neverBegan(1, false);
        JobRecord skipped = NEW_JOB.withRun(run(at(1, 0), Outcome.SKIPPED, 1));

        assertThat(corrections.applyTo(skipped)).isEqualTo(skipped);
    }

    @Test
    void lateSuccessCancelsOnlyItsOwnRepetition() {
        Run success = run(at(1, 0), Outcome.SUCCEEDED, 1);
        corrections.succeeded(success);

        JobRecord record = corrections.applyTo(NEW_JOB.withRun(LOST).withOverdue(List.of(at(1, 0), at(2, 0))));

        assertThat(record.runs()).containsExactly(success);
        assertThat(record.overdue()).containsExactly(at(2, 0));
    }

    @Test
    void eachRunThatTheRecordKeepsCanBeCorrected() {
        JobRecord record = NEW_JOB;
        for (int token = 1; token <= 30; token++) {
            record = record.withRun(run(at(token, 0), Outcome.LOST, token));
            corrections.succeeded(run(at(token, 0), Outcome.SUCCEEDED, token));
        }

        assertThat(corrections.applyTo(record).runs()).extracting(Run::outcome).containsOnly(Outcome.SUCCEEDED);
    }
}
