package io.quorate.job.testing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.job.JobRun;
import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.JobSnapshot.Run;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.AsyncLeaseTask;
import io.quorate.lease.StoppableFuture;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks that return normally although their run has to stop, and schedules that cannot work. In virtual time. */
final class JobStopTest extends JobContract {

    enum Reason {
        CLIENT_CLOSES,
        JOB_CLOSES,
        STEPS_DOWN,
        TICKET_IS_DELETED,
        SESSION_EXPIRES
    }

    private final CompletableFuture<JobRun> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> work = new CompletableFuture<>();

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ZERO);
    }

    @ParameterizedTest
    @EnumSource
    void runThatHasSeenTheRequestToStopIsRepeated(Reason reason) {
        stopDuring(run -> work, reason, () -> {
            assertThat(begun.join().shouldStop()).isTrue();
            work.complete(null);
        });

        assertThat(log.dueTimes()).containsExactly(minute(1));
        assertThat(log.last().run.isRepeated()).isTrue();
        // Without its ticket, an instance cannot record the outcome.
        boolean isLost = reason == Reason.TICKET_IS_DELETED || reason == Reason.SESSION_EXPIRES;
        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED, isLost ? Outcome.LOST : Outcome.STOPPED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void runThatEndsThroughItsCallbackIsStopped(boolean isStoppable) {
        AsyncLeaseTask<JobRun> task = run -> {
            if (isStoppable) {
                return StoppableFuture.of(work, () -> work.complete(null));
            }
            run.onStop(() -> work.complete(null));
            return work;
        };

        stopDuring(task, Reason.CLIENT_CLOSES, () -> {});

        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED, Outcome.STOPPED);
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT_CLOSES", "JOB_CLOSES", "STEPS_DOWN"})
    void runThatFinishesWithoutAskingAgainHasSucceeded(Reason reason) {
        stopDuring(run -> run.shouldStop() ? completedFuture(null) : work, reason, () -> work.complete(null));

        assertThat(log.size()).isZero();
        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED);
    }

    @Test
    void scheduleWithVaryingTimesIsRefused() {
        Random random = new Random(1);
        Schedule jittered = after -> Optional.of(after.plusSeconds(60 + random.nextInt(10)));
        ScheduledJob.Builder builder = ScheduledJob.builder(NAME, jittered).asyncTask(log.brief("a"));

        assertThatThrownBy(() -> builder.build(open("a")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(NAME, "must depend only on its argument");
    }

    /** Runs the task on one instance, stops it, and gives a second instance the time to repeat the run. */
    private void stopDuring(AsyncLeaseTask<JobRun> task, Reason reason, Runnable afterRequest) {
        Quorate client = open("a");
        ScheduledJob job = start(
                client,
                EACH_MINUTE,
                run -> {
                    begun.complete(run);
                    return task.run(run);
                },
                options -> options.repeatLostRuns(true).closeTimeout(SHORT_TIMEOUT));
        eventuallyIdle();
        start("b", EACH_MINUTE, log.brief("b"), options -> options.repeatLostRuns(true));
        setClocks(minute(1));
        JobRun run = await(begun);
        switch (reason) {
            case CLIENT_CLOSES -> client.closeAsync();
            case JOB_CLOSES -> job.closeAsync();
            case STEPS_DOWN -> {
                run.stepDown();
                job.closeAsync();
            }
            case TICKET_IS_DELETED -> {
                fixture().deleteRaw(Key.of("/jobs/queues"));
                job.closeAsync();
            }
            case SESSION_EXPIRES -> {
                fixture().expire(session(client));
                job.closeAsync();
            }
        }
        pass(SHORT_TIMEOUT.plusMillis(100));
        afterRequest.run();
        pass(Duration.ofSeconds(5));
    }

    /** Returns the outcomes of the job's runs, the latest first. */
    private List<Outcome> outcomes() {
        return await(open("reader").job(NAME).viewAsync()).runs().stream()
                .map(Run::outcome)
                .toList();
    }

    private void pass(Duration time) {
        fixture().virtualTime().orElseThrow().advance(time);
    }
}
