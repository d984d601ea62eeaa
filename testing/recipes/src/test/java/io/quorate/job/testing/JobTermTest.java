package io.quorate.job.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.BackendUnavailableException;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.job.JobEvent;
import io.quorate.job.JobRun;
import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.JobSnapshot.Run;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.AsyncLeaseTask;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.RecipeState;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.spi.testing.VirtualTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The timing of a job's terms, and faults at exact steps of them. Virtual time has no jitter here. */
final class JobTermTest extends JobContract {

    private final AtomicBoolean isClockBroken = new AtomicBoolean();
    private final InstantSource fragileClock = () -> {
        if (isClockBroken.get()) {
            throw new IllegalStateException("the clock is broken");
        }
        return clock.instant();
    };

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ZERO);
    }

    // ---- promptness

    /** The second instance waits to lead, so the hourly one runs its due time. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void runStartsAtItsDueTime(boolean leads) {
        if (!leads) {
            start("hourly", EACH_HOUR, log.brief("hourly"));
            eventuallyIdle();
        }
        long begun = time().ticker().nanos();
        InstantSource running =
                () -> minute(1).minusMillis(330).plusNanos(time().ticker().nanos() - begun);
        start(builder(log.brief("a")).clock(running).build(open("a")), clock);

        eventually(() -> log.size() > 0, "the job runs");

        assertThat(running.instant()).isBetween(minute(1), minute(1).plusMillis(50));
        assertThat(log.dueTimes()).containsExactly(minute(1));
    }

    @Test
    void requestedRunStartsAtOnce() {
        ScheduledJob job = settle(builder(log.brief("a")), open("a"));

        await(job.runNowAsync());
        passMillis(100);

        assertThat(log.size()).isOne();
    }

    @Test
    void pausedJobDoesNotSpinOnAPassedDueTime() {
        ScheduledJob job = settle(builder(log.brief("a")), open("a"));
        await(job.pauseAsync("maintenance"));
        int readings = clock.readings();
        clock.set(minute(5));

        assertThat(time().runUntil(() -> clock.readings() > readings + 100, Duration.ofSeconds(10)))
                .isFalse();
    }

    @Test
    void failingInstanceYieldsARunThatIsAlreadyDue() {
        settle(builder(this::failure), open("a"));
        ScheduledJob healthy = settle(builder(log.lasting("b")), open("b"));
        advanceToRun(minute(1));
        advanceToRun(minute(2));

        await(healthy.runNowAsync());
        log.last().end.complete(null);
        passMillis(2_000);

        assertThat(log.all()).extracting(entry -> entry.instance).containsExactly("a", "b", "b");
        log.last().end.complete(null);
    }

    // ---- reports

    @Test
    void listenerAndViewReportEachRunOnce() {
        List<JobEvent> events = new ArrayList<>();
        ScheduledJob job = settle(
                builder(log.lasting("a")),
                open(
                        "a",
                        options -> options.listener(event -> {
                            if (event instanceof JobEvent jobEvent) {
                                events.add(jobEvent);
                            }
                        })));
        setClocks(minute(1).plusSeconds(2));
        eventually(() -> log.size() == 1, "the job runs");
        passMillis(3_000);
        // The run takes longer than its interval, so the next one is skipped.
        clock.set(minute(2).plusSeconds(3));
        log.last().end.complete(null);
        passMillis(1_000);
        await(job.pauseAsync("a change that ends no run"));
        passMillis(100);

        List<Run> runs = await(job.viewAsync()).runs();
        assertThat(runs).extracting(Run::outcome).containsExactly(Outcome.SKIPPED, Outcome.SUCCEEDED);
        assertThat(runs.get(1).took()).isBetween(Duration.ofMillis(3_000), Duration.ofMillis(3_100));
        assertThat(events)
                .filteredOn(event -> !(event instanceof JobEvent.Scheduled))
                .containsExactly(
                        new JobEvent.Started(
                                "billing", NAME, minute(1), log.last().run.token(), Duration.ofSeconds(2)),
                        new JobEvent.Ended("billing", NAME, runs.get(0)),
                        new JobEvent.Ended("billing", NAME, runs.get(1)));
        assertThat(events).allSatisfy(event -> assertThat(event.toString()).contains("billing"));
    }

    @Test
    void stoppedRunHasAReasonOnlyIfItFailed() {
        settle(builder(log.lasting("a")), open("a"));
        for (Exception end : List.of(new CancellationException(), new InterruptedException(), new Exception("full"))) {
            advanceToRun(minute(log.size() + 1));
            log.last().run.stepDown();
            passMillis(100);
            log.last().end.completeExceptionally(end);
            passMillis(1_000);
        }

        assertThat(runs(Outcome.STOPPED)).extracting(Run::reason).containsExactly("java.lang.Exception: full", "", "");
    }

    /** The clock was set back from minute 10. Beyond the tolerance, the operator deletes the entry to undo that run. */
    @ParameterizedTest
    @CsvSource({"5, 11", "4, 5"})
    void deletedEntryForgetsOnlyRunsFarAhead(int clockMinute, int nextMinute) {
        settle(builder(log.brief("a")), open("a"));
        advanceToRun(minute(10));
        passMillis(1_000);
        clock.set(minute(clockMinute));

        fixture().deleteRaw(ENTRY);
        passMillis(2_000);

        assertThat(current().nextDueAt()).contains(minute(nextMinute));
    }

    // ---- faults

    @Test
    void requestedRunSurvivesAFailedClaimAndRecord() {
        SteeredHost host = new SteeredHost(open("a"));
        ScheduledJob job = settle(builder(log.lasting("a")), host);
        host.onNextCall(call -> call.get().thenCompose(claimed -> CompletableFuture.failedFuture(unavailable())));
        await(job.runNowAsync());
        passMillis(1_000);
        assertThat(log.size()).isOne();

        host.onNextCall(call -> CompletableFuture.failedFuture(unavailable()));
        clock.set(minute(1));
        log.last().end.complete(null);
        passMillis(2_000);

        assertThat(runs(Outcome.SUCCEEDED)).hasSize(1);
        assertThat(log.dueTimes()).as("a request costs no due time").hasSize(2).endsWith(minute(1));
        log.last().end.complete(null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void failedCallIsReportedUnlessTheSessionEnded(boolean hasEnded) {
        SteeredHost host = new SteeredHost(open("a"));
        ScheduledJob job = settle(builder(log.brief("a")), host);

        host.onNextCall(call -> CompletableFuture.failedFuture(
                hasEnded ? new SessionClosedException("closed") : new OutcomeUnknownException("no answer", null)));

        assertThat(time().runUntil(() -> job.lastFailure().isPresent(), Duration.ofSeconds(3)))
                .isEqualTo(!hasEnded);
        advanceToRun(minute(1));
    }

    @Test
    void clockThatFailsAfterALookEndsTheTerm() {
        SteeredHost host = new SteeredHost(open("a"));
        settle(builder(log.brief("a")).clock(fragileClock), host);
        ScheduledJob other = settle(builder(log.brief("b")), open("b"));

        host.onNextCall(call -> call.get().whenComplete((decision, failure) -> isClockBroken.set(true)));
        passMillis(2_000);

        assertThat(other.leadership()).isPresent();
    }

    @Test
    void waitingInstanceRecoversFromAFailedClock() {
        start("hourly", EACH_HOUR, log.brief("hourly"));
        eventuallyIdle();
        settle(builder(log.brief("a")).clock(fragileClock), open("a"));
        isClockBroken.set(true);
        passMillis(3_000);

        isClockBroken.set(false);
        clock.set(minute(1));
        passMillis(2_000);

        assertThat(log.dueTimes()).containsExactly(minute(1));
    }

    @Test
    void instanceWhoseClaimHangsStepsDownAndStillOffers() {
        ScheduledJob hourly = start("hourly", EACH_HOUR, log.brief("hourly"));
        eventuallyIdle();
        SteeredHost host = new SteeredHost(open("a"));
        ScheduledJob job = settle(builder(log.brief("a")), host);
        host.onNextCall(call -> new CompletableFuture<>());
        hourly.leadership().orElseThrow().stepDown();
        passMillis(1_500);

        job.leadership().orElseThrow().stepDown();
        passMillis(3_000);
        assertThat(hourly.leadership()).isPresent();

        clock.set(minute(1));
        passMillis(2_000);
        assertThat(log.dueTimes()).containsExactly(minute(1));
    }

    @Test
    void evictedInstanceStillOffersWhileItsTaskHangs() {
        settle(builder(log.lasting("a")), open("a"));
        start("hourly", EACH_HOUR, log.brief("hourly"));
        advanceToRun(minute(1));
        RunLog.Entry hanging = log.last();
        fixture().deleteRaw(hanging.run.guard().key());
        passMillis(1_000);

        clock.set(minute(2));
        passMillis(2_000);

        assertThat(log.dueTimes()).containsExactly(minute(1), minute(2));
        hanging.end.complete(null);
    }

    @Test
    void lostTermDoesNotWaitToRecordItsRun() {
        SteeredHost host = new SteeredHost(open("a"));
        ScheduledJob job = settle(builder(log.lasting("a")), host);
        advanceToRun(minute(1));
        fixture().deleteRaw(log.last().run.guard().key());
        passMillis(100);

        host.onNextCall(call -> new CompletableFuture<>());
        log.last().end.complete(null);
        passMillis(2_000);

        assertThat(job.leadership()).isPresent();
    }

    @Test
    void runThatStepsDownDoesNotWaitForItsRetry() {
        settle(builder(this::failure).retries(1, Duration.ofSeconds(5)), open("a"));
        advanceToRun(minute(1));
        passMillis(100);

        log.last().run.stepDown();
        passMillis(100);

        assertThat(runs(Outcome.FAILED)).hasSize(1);
    }

    // ---- blocking tasks

    @Test
    void runWhoseThreadStartsTooLateMovesToTheNextTerm() {
        SteeredHost host = new SteeredHost(open("a"));
        List<JobRun> begun = new ArrayList<>();
        ScheduledJob job = settle(builder(log.brief("a")).task(begun::add), host);
        setClocks(minute(1));
        passMillis(100);
        job.leadership().orElseThrow().stepDown();
        passMillis(100);

        host.runTask();
        passMillis(1_000);
        assertThat(begun).isEmpty();
        host.runTask();
        passMillis(100);

        assertThat(begun).extracting(JobRun::dueAt, JobRun::isRepeated).containsExactly(tuple(minute(1), false));
        assertThat(current().runs()).extracting(Run::outcome).containsExactly(Outcome.SUCCEEDED);
    }

    @Test
    void taskThatClosesItsJobDoesNotWaitForItself() {
        SteeredHost host = new SteeredHost(open("a"));
        ScheduledJob job = settle(
                builder(log.brief("a")).task(run -> instances.get(0).job().close()), host);
        setClocks(minute(1));
        passMillis(100);

        host.runTask();

        assertThat(job.state()).isEqualTo(RecipeState.CLOSING);
        passMillis(100);
        assertThat(runs(Outcome.SUCCEEDED)).hasSize(1);
    }

    // ---- closing

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void closeOfAnIdleLeaderIsPromptAndLeavesNothing(boolean isBlocking) {
        SteeredHost host = new SteeredHost(open("a"));
        ScheduledJob.Builder builder = builder(log.brief("a"));
        ScheduledJob job = (isBlocking ? builder.task(run -> {}) : builder).build(host);
        job.start();
        passMillis(1_300);
        long begun = time().ticker().nanos();

        job.close();

        assertThat(job.state()).isEqualTo(RecipeState.CLOSED);
        assertThat(Duration.ofNanos(time().ticker().nanos() - begun)).isLessThan(Duration.ofMillis(100));
        assertThat(host.pendingTimers()).isZero();
        passMillis(100);
        assertThat(recipeWatches()).isZero();
        assertThatThrownBy(job::start).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void closeLeavesNoTimerOfARetryOrAWaitingSchedule() {
        SteeredHost retrying = new SteeredHost(open("a"));
        SteeredHost waiting = new SteeredHost(open("b"));
        ScheduledJob job = settle(builder(this::failure).retries(1, Duration.ofSeconds(5)), retrying);
        ScheduledJob other = settle(
                ScheduledJob.builder(NAME, EACH_HOUR).asyncTask(log.brief("b")).clock(clock), waiting);
        advanceToRun(minute(1));
        passMillis(100);

        await(other.closeAsync());
        await(job.closeAsync());
        passMillis(10);

        assertThat(retrying.pendingTimers()).isZero();
        assertThat(waiting.pendingTimers()).isZero();
        assertThat(job.lastFailure()).as("a clean close").isEmpty();
    }

    @Test
    void closeTimeoutBelowASecondIsKept() {
        Quorate client = open("a");
        ScheduledJob.Builder builder = builder(log.obedient("a")).closeTimeout(Duration.ofMillis(200));
        settle(builder, client);
        advanceToRun(minute(1));

        client.closeAsync();
        passMillis(150);
        assertThat(log.last().stopped).isFalse();
        assertThatThrownBy(() -> builder.build(client)).isInstanceOf(SessionClosedException.class);
        passMillis(100);

        assertThat(log.last().stopped).isTrue();
    }

    @Test
    void closedJobRecordsASuccessAfterItsTerm() {
        SteeredHost host = new SteeredHost(open("a"));
        ScheduledJob job = settle(builder(log.lasting("a")), host);
        advanceToRun(minute(1));
        CompletableFuture<?> reply = new CompletableFuture<>();
        host.onNextCall(call -> reply);
        log.last().end.complete(null);
        passMillis(100);
        await(job.closeAsync());

        reply.completeExceptionally(unavailable());
        passMillis(100);

        assertThat(runs(Outcome.SUCCEEDED)).hasSize(1);
    }

    private ScheduledJob.Builder builder(AsyncLeaseTask<JobRun> task) {
        return ScheduledJob.builder(NAME, EACH_MINUTE).asyncTask(task).clock(clock);
    }

    /** Starts an instance, and lets time pass until it is between two of its looks at the clock. */
    private ScheduledJob settle(ScheduledJob.Builder builder, RecipeHost host) {
        ScheduledJob job = builder.build(host);
        start(job, clock);
        passMillis(1_300);
        return job;
    }

    private CompletableFuture<?> failure(JobRun run) {
        log.brief("a").run(run);
        return CompletableFuture.failedFuture(new IllegalStateException("the database is down"));
    }

    private static BackendUnavailableException unavailable() {
        return new BackendUnavailableException("no quorum", null);
    }

    private VirtualTime time() {
        return fixture().virtualTime().orElseThrow();
    }

    private void passMillis(int millis) {
        time().advance(Duration.ofMillis(millis));
    }
}
