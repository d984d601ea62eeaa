package io.quorate.job;

import static io.quorate.job.JobSteps.EACH_HOUR;
import static io.quorate.job.JobSteps.EACH_MINUTE;
import static io.quorate.job.JobSteps.NEW_JOB;
import static io.quorate.job.JobSteps.NOON;
import static io.quorate.job.JobSteps.at;
import static io.quorate.job.JobSteps.instance;
import static io.quorate.job.JobSteps.skipped;
import static io.quorate.job.JobSteps.succeed;
import static io.quorate.job.JobSteps.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.job.JobSnapshot.Run;
import io.quorate.job.JobSnapshot.ScheduleText;
import io.quorate.job.ScheduledJob.MissedRuns;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Instances with different schedules that share one record. */
final class MixedSchedulesTest {

    private final DueTimes minutely = instance(EACH_MINUTE, MissedRuns.LATEST);
    private final DueTimes hourly = instance(EACH_HOUR, MissedRuns.LATEST);
    private final DueTimes everyNinetySeconds = instance(Schedule.every(Duration.ofSeconds(90)), MissedRuns.LATEST);

    private static JobRecord lead(DueTimes instance, JobRecord record, Instant now) {
        return instance.claim(record, term(100), now).record();
    }

    private static JobRecord offer(DueTimes instance, JobRecord record, Instant now) {
        return instance.offer(record, term(0), now);
    }

    @Test
    void entryDescribesTheScheduleOfTheLatestTerm() {
        JobRecord record = offer(minutely, lead(hourly, NEW_JOB, NOON), NOON);
        assertThat(record.schedule()).contains(new ScheduleText("every 1h", Optional.empty()));

        Schedule quartz = Schedule.quartzCron("0 0 2 ? * 2", ZoneId.of("Asia/Tokyo"));
        record = lead(instance(quartz, MissedRuns.LATEST), record, NOON);
        assertThat(JobRecord.of(JobSteps.entry(record, 1)).flatMap(JobRecord::schedule))
                .contains(new ScheduleText("Quartz cron 0 0 2 ? * 2", Optional.of("Asia/Tokyo")));

        record = lead(instance(after -> Optional.empty(), MissedRuns.LATEST), record, NOON);
        assertThat(record.schedule()).contains(new ScheduleText("custom", Optional.empty()));
    }

    @Test
    void onlyTheLeaderDescribesTheScheduleAgain() {
        // An earlier release drops the description. A waiting instance must not answer that with a write.
        JobRecord described = lead(hourly, NEW_JOB, NOON);
        Bytes value = Bytes.utf8(described.format().utf8().replaceFirst("scheduleText=.*\n", ""));
        JobRecord earlier =
                JobRecord.of(new Entry(Key.of("/x"), value, 1, 1, null, NOON)).orElseThrow();

        assertThat(earlier.schedule()).isEmpty();
        assertThat(offer(hourly, earlier, NOON)).isEqualTo(earlier);
        assertThat(lead(hourly, earlier, NOON)).isEqualTo(described);
    }

    @Test
    void leaderRunsTheDueTimeOfAWaitingInstance() {
        JobRecord record = offer(minutely, lead(hourly, NEW_JOB, NOON), NOON);

        record = offer(minutely, record, at(1, 0));

        assertThat(hourly.claim(record, term(100), at(1, 0)).run().map(Run::dueAt))
                .contains(at(1, 0));
        assertThat(record.cursors()).extracting(Cursor::decidedUntil).containsExactly(NOON, at(1, 0));
    }

    @Test
    void waitingInstanceWithTheSameScheduleWritesNothing() {
        JobRecord record = lead(minutely, NEW_JOB, NOON);

        assertThat(offer(instance(EACH_MINUTE, MissedRuns.LATEST), record, at(1, 0)))
                .isEqualTo(record);
    }

    @Test
    void twoWaitingSchedulesDoNotOverwriteEachOther() {
        JobRecord record = offer(everyNinetySeconds, offer(minutely, lead(hourly, NEW_JOB, NOON), NOON), NOON);

        assertThat(offer(minutely, record, at(0, 1))).isEqualTo(record);
        assertThat(offer(everyNinetySeconds, record, at(0, 1))).isEqualTo(record);
    }

    @Test
    void dueTimeBeforeAClaimedOneIsSkipped() {
        JobRecord crashed = minutely.claim(succeed(minutely, NEW_JOB, 1, at(1, 0)), term(2), at(2, 0))
                .record();

        JobRecord record = lead(everyNinetySeconds, crashed, at(2, 10));

        assertThat(record.overdue()).isEmpty();
        assertThat(skipped(record)).extracting(Run::dueAt).containsExactly(at(1, 30));
    }

    /** A recent advance suggests a slow clock of the former leader only if that leader had the same schedule. */
    @Test
    void advanceOfAnotherScheduleDoesNotExcuseAnAbsence() {
        JobRecord record = lead(hourly, lead(minutely, NEW_JOB, NOON), NOON);
        minutely.served(at(3, 29));

        assertThat(lead(minutely, record, at(3, 30)).running().map(Run::dueAt)).contains(at(3, 0));
    }

    /** Minutes 1 and 2 have run and minute 3 has not, when an operator deletes the entry. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void instanceThatLostItsCursorReportsOnlyUnrunTimes(boolean leads) {
        DueTimes other = instance(EACH_MINUTE, MissedRuns.LATEST);
        JobRecord deleted = succeed(other, succeed(other, NEW_JOB, 1, at(1, 0)), 2, at(2, 0));
        for (Instant now : List.of(at(2, 30), at(3, 10))) {
            if (leads) {
                lead(minutely, deleted, now);
            } else {
                offer(minutely, deleted, now);
            }
        }

        JobRecord record = offer(minutely, lead(hourly, JobRecord.beginningAt(at(3, 20)), at(3, 20)), at(3, 30));

        assertThat(skipped(record)).extracting(Run::dueAt, Run::lastDueAt).containsExactly(tuple(at(3, 0), at(3, 0)));
    }
}
