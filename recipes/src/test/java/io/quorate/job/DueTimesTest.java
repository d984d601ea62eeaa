package io.quorate.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.job.DueTimes.Decision;
import io.quorate.job.DueTimes.Runner;
import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.JobSnapshot.Pause;
import io.quorate.job.JobSnapshot.Run;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DueTimesTest {

    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
    private static final Schedule EACH_MINUTE = Schedule.every(Duration.ofMinutes(1));

    private final JobSettings settings = new JobSettings(
            ScheduledJob.MissedRuns.ALL,
            Duration.ofMinutes(5),
            true,
            0,
            Duration.ofSeconds(1),
            Duration.ofSeconds(10),
            () -> NOON);
    private final DueTimes dueTimes = new DueTimes(new DeployedSchedule(EACH_MINUTE), settings);

    private static Instant minute(int minute) {
        return NOON.plus(Duration.ofMinutes(minute));
    }

    @Test
    void latestHundredOfTheMissedRunsAreMadeUpFor() {
        JobRecord record = JobRecord.beginningAt(NOON);
        List<Instant> run = new ArrayList<>();
        Instant now = minute(300);
        for (long token = 1; ; token++) {
            Runner runner = new Runner("a", token);
            Decision decision = dueTimes.claim(record, runner, now);
            record = decision.record();
            if (decision.run().isEmpty()) {
                break;
            }
            run.add(decision.run().get().dueAt());
            record = dueTimes.ended(record, ended(decision.run().get(), Outcome.SUCCEEDED), false, runner, now);
        }

        assertThat(run).hasSize(100).isSorted().startsWith(minute(201)).endsWith(minute(300));
    }

    @Test
    void skippedRunsAreReportedAsOneRange() {
        Decision decision = dueTimes.claim(JobRecord.beginningAt(NOON), new Runner("a", 1), minute(300));

        assertThat(decision.record().runs().get(1)).satisfies(skipped -> {
            assertThat(skipped.outcome()).isEqualTo(Outcome.SKIPPED);
            assertThat(skipped.dueAt()).isEqualTo(minute(1));
            assertThat(skipped.lastDueAt()).isEqualTo(minute(200));
        });
    }

    /** A task that kills its process must not kill one instance after another. */
    @Test
    void runIsRepeatedThreeTimesAfterCrashes() {
        JobRecord record = JobRecord.beginningAt(NOON);
        int runs = 0;
        for (long token = 1; token <= 6; token++) {
            Decision decision = dueTimes.claim(record, new Runner("a", token), minute(1));
            record = decision.record();
            runs += decision.run().isPresent() ? 1 : 0;
        }

        assertThat(runs).isEqualTo(4);
        assertThat(record.runs()).hasSize(4).extracting(Run::outcome).containsOnly(Outcome.LOST);
    }

    @Test
    void requestedRunAvoidsAnOverdueTimeOfAnotherSchedule() {
        Instant shared = NOON.plusSeconds(20);
        JobRecord record =
                JobRecord.beginningAt(NOON).withOverdue(List.of(shared)).withRequest(Optional.of(shared));

        Decision requested = dueTimes.claim(record, new Runner("a", 1), shared);

        assertThat(requested.record().overdue()).containsExactly(shared);
        assertThat(requested.run().orElseThrow().dueAt()).isEqualTo(shared.plusNanos(1));
    }

    @Test
    void scheduleThatDoesNotAdvanceIsRefused() {
        DueTimes stuck = new DueTimes(new DeployedSchedule(Optional::of), settings);

        assertThatThrownBy(() -> stuck.claim(JobRecord.beginningAt(NOON), new Runner("a", 1), minute(1)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("a due time must be later than that");
    }

    @Test
    void recordIsReadBackAsItWasWritten() {
        JobRecord record = dueTimes.claim(JobRecord.beginningAt(NOON), new Runner("a b", 7), minute(3))
                .record()
                .resumed(minute(3))
                .withRequest(Optional.of(minute(4)))
                .withPause(Optional.of(new Pause("a \\ b = c", "ana", minute(5))));

        assertThat(JobRecord.of(entry(record.format()))).contains(record);
    }

    @Test
    void damagedRecordIsRefusedWithAdvice() {
        assertThatThrownBy(() -> JobRecord.of(entry(Bytes.utf8("quorate job 1\ndecidedUntil=yesterday"))))
                .hasMessageContaining("is damaged")
                .hasMessageContaining("delete the entry");
        assertThatThrownBy(() -> JobRecord.of(entry(Bytes.utf8("quorate job 2"))))
                .hasMessageContaining("update this program");
    }

    private static Entry entry(Bytes value) {
        return new Entry(Key.of("/jobs/entries/x"), value, 1, 1, null, NOON);
    }

    private static Run ended(Run run, Outcome outcome) {
        return new Run(
                run.dueAt(), run.dueAt(), outcome, run.instance(), run.token(), run.startedAt(), Duration.ZERO, "");
    }

    /**
     * A run whose task has not begun goes back to the others, unless an operator has deleted the entry with the claim.
     */
    @Test
    void claimIsTakenBackOnlyWhereItIs() {
        Decision claim = dueTimes.claim(JobRecord.beginningAt(NOON), new Runner("a", 1), minute(1));
        Run run = claim.run().orElseThrow();

        assertThat(new Corrections(settings)
                        .takenBack(claim.record(), run.token(), false)
                        .overdue())
                .containsExactly(minute(1));
        JobRecord created = JobRecord.beginningAt(minute(1));
        assertThat(new Corrections(settings).takenBack(created, run.token(), false))
                .isEqualTo(created);
    }
}
