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
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.JobSnapshot.Run;
import io.quorate.job.ScheduledJob.MissedRuns;
import io.quorate.spi.WatchBatch;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The states that instances and watchers compute from the batches of a watch. */
final class JobWatchTest {

    private final DueTimes minutely = instance(EACH_MINUTE, MissedRuns.LATEST);
    private final JobRecord idle = minutely.claim(NEW_JOB, term(1), NOON).record();
    private final SeenEntry.Follower follower = new SeenEntry.Follower();
    private long revision;

    private WatchBatch batch(JobRecord record, boolean gap) {
        revision++;
        return new WatchBatch(
                revision, revision == 1, gap, List.of(new WatchBatch.Change.Put(entry(record, revision))));
    }

    private long advancesAfter(JobRecord record) {
        return follower.apply(batch(record, false)).advances();
    }

    @Test
    void onlyClaimsAndMovedCursorsCountAsAdvances() {
        JobRecord requested = idle.withRequest(Optional.of(at(0, 10)));
        JobRecord claimed = minutely.claim(requested, term(1), at(0, 10)).record();
        JobRecord requestedAgain = claimed.withRequest(Optional.of(at(0, 20)));
        JobRecord skipped = minutely.ended(claimed, run(at(0, 10), Outcome.SUCCEEDED, 1), true, term(1), at(2, 0));

        assertThat(advancesAfter(idle)).isZero();
        assertThat(advancesAfter(requested)).isZero();
        assertThat(advancesAfter(claimed)).isOne();
        assertThat(advancesAfter(requestedAgain)).isOne();
        assertThat(advancesAfter(skipped)).isEqualTo(2);
    }

    @Test
    void reconnectionKeepsTheEntryAndIsNoAdvance() {
        follower.apply(batch(idle, false));
        assertThat(follower.apply(new WatchBatch(revision, false, true, List.of()))
                        .record())
                .contains(idle);

        assertThat(follower.apply(batch(succeed(minutely, idle, 1, at(1, 0)), true))
                        .advances())
                .isZero();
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
