package io.quorate.job;

import static io.quorate.job.JobSteps.EACH_MINUTE;
import static io.quorate.job.JobSteps.NEW_JOB;
import static io.quorate.job.JobSteps.NOON;
import static io.quorate.job.JobSteps.at;
import static io.quorate.job.JobSteps.entry;
import static io.quorate.job.JobSteps.instance;
import static io.quorate.job.JobSteps.run;
import static io.quorate.job.JobSteps.succeed;
import static io.quorate.job.JobSteps.term;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.JobSnapshot.Run;
import io.quorate.job.ScheduledJob.MissedRuns;
import io.quorate.spi.WatchBatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The states that instances and watchers compute from the batches of a watch. */
final class JobWatchTest {

    private final DueTimes minutely = instance(EACH_MINUTE, MissedRuns.LATEST);
    private final JobRecord idle = minutely.claim(NEW_JOB, term(1), NOON).record();
    private final JobRecord claimed = minutely.claim(idle, term(1), at(1, 0)).record();
    private final Run longRun =
            DueTimes.withOutcome(claimed.running().orElseThrow(), Outcome.SUCCEEDED, Duration.ofSeconds(90), "");
    private final JobRecord ended = minutely.ended(claimed, longRun, false, term(1), at(2, 30));
    private final AtomicLong nanos = new AtomicLong();
    private final SeenEntry.Follower follower = new SeenEntry.Follower(nanos::get);
    private long revision;

    private WatchBatch batch(JobRecord record, boolean gap) {
        revision++;
        return new WatchBatch(
                revision, revision == 1, gap, List.of(new WatchBatch.Change.Put(entry(record, revision))));
    }

    /** Reports a record at a time in seconds. */
    private OptionalLong servedAfter(int second, JobRecord record) {
        nanos.set(SECONDS.toNanos(second));
        return follower.apply(batch(record, false)).servedNanos();
    }

    @Test
    void lateRecordOfARunCountsFromTheEndOfItsTask() {
        assertThat(servedAfter(0, idle)).isEmpty();
        assertThat(servedAfter(60, claimed)).isEmpty();
        assertThat(servedAfter(900, ended)).hasValue(SECONDS.toNanos(150));
        assertThat(servedAfter(910, ended.withRequest(Optional.of(at(15, 10))))).hasValue(SECONDS.toNanos(150));
    }

    @Test
    void correctionOfARunCountsFromItsClaim() {
        servedAfter(0, idle);
        servedAfter(60, claimed);

        assertThat(servedAfter(160, claimed.withRuns(List.of(longRun)))).hasValue(SECONDS.toNanos(60));
    }

    @Test
    void runThatBeganBeforeTheWatchDoesNotCount() {
        servedAfter(899, claimed);

        assertThat(servedAfter(900, ended)).isEmpty();
    }

    @Test
    void claimThatIsTakenBackDoesNotCount() {
        servedAfter(150, ended);
        servedAfter(900, minutely.claim(ended, term(2), at(3, 0)).record());

        assertThat(servedAfter(901, ended)).isEmpty();
    }

    @Test
    void reconnectionKeepsTheEntryAndIsNoAdvance() {
        follower.apply(batch(idle, false));
        assertThat(follower.apply(new WatchBatch(revision, false, true, List.of()))
                        .record())
                .contains(idle);

        assertThat(follower.apply(batch(succeed(minutely, idle, 1, at(1, 0)), true))
                        .servedNanos())
                .isEmpty();
    }

    /** A watcher notifies its listeners whenever it gets another object. */
    @Test
    void newSessionWithTheSameEntryIsNoChange() {
        JobProjection projection = new JobProjection();
        WatchBatch initial = batch(idle, false);
        JobSnapshot first = projection.apply(initial);

        assertThat(projection.apply(initial)).isSameAs(first);
    }

    @Test
    void snapshotHasAtMostTwentyRunsWhateverIsStored() {
        List<Run> many = IntStream.range(0, 25)
                .mapToObj(i -> run(at(-i, 0), Outcome.SUCCEEDED, 25 - i))
                .toList();

        assertThat(new JobProjection().apply(batch(idle.withRuns(many), false)).runs())
                .isEqualTo(many.subList(0, 20));
    }
}
