package io.quorate.job.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.job.ScheduledJob.MissedRuns;
import io.quorate.leader.testing.Closings;
import io.quorate.spi.testing.FaultKind;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Contract of scheduled jobs during deployments, restarts and outages, for every backend. */
public abstract class JobDeploymentContract extends JobContract {

    private static final Schedule ON_THE_10TH = Schedule.cron("0 0 10 * *", ZoneOffset.UTC);
    private static final Schedule ON_THE_11TH = Schedule.cron("0 0 11 * *", ZoneOffset.UTC);
    private static final Schedule DAILY = Schedule.cron("@daily", ZoneOffset.UTC);

    // ---- two schedules side by side

    @Test
    void dueTimesOfAWaitingInstanceRun() {
        start("daily", DAILY, log.brief("daily"));
        eventuallyIdle();
        start("minutely", EACH_MINUTE, log.brief("minutely"));

        for (int minute = 1; minute <= 3; minute++) {
            advanceToRun(minute(minute));
        }

        assertThat(log.dueTimes()).containsExactly(minute(1), minute(2), minute(3));
    }

    @Test
    void dueTimeOfBothSchedulesRunsOnce() {
        start("a", Schedule.every(Duration.ofMinutes(2)), log.brief("a"));
        start("b", Schedule.every(Duration.ofMinutes(3)), log.brief("b"));
        List<Instant> all = List.of(minute(2), minute(3), minute(4), minute(6), minute(8), minute(9));

        all.forEach(this::advanceToRun);

        assertThat(log.dueTimes()).isEqualTo(all);
        assertThat(runs(Outcome.SKIPPED)).isEmpty();
    }

    @Test
    void dueTimeThatAnotherScheduleOvertookIsRecorded() {
        ManualClock behind = new ManualClock(NOON);
        start("a", Schedule.every(Duration.ofMinutes(3)), log.brief("a"));
        eventuallyIdle();
        start("b", Schedule.every(Duration.ofMinutes(2)), log.brief("b"), behind);

        advanceToRun(minute(3));

        eventually(() -> runs(Outcome.SKIPPED).size() == 1, "the skip is recorded");
        assertThat(runs(Outcome.SKIPPED).get(0).dueAt()).isEqualTo(minute(2));
        assertThat(log.dueTimes()).containsExactly(minute(3));
    }

    // ---- a changed schedule

    @Test
    void movedMonthlyJobDoesNotRunAtTheDeployment() {
        ScheduledJob before = start("a", ON_THE_10TH, log.brief("a"));
        advanceToRun(day("01-10"));

        deploy(before, day("01-25"), ON_THE_11TH, MissedRuns.LATEST);
        setClocks(day("02-10"));
        advanceToRun(day("02-11"));

        assertThat(log.dueTimes()).containsExactly(day("01-10"), day("02-11"));
        assertThat(runs(Outcome.SKIPPED)).isEmpty();
    }

    @Test
    void newLambdaHasNoDueTimesBeforeItsDeployment() {
        ScheduledJob before = start("a", after -> ON_THE_10TH.next(after), log.brief("a"));
        advanceToRun(day("01-10"));

        deploy(before, day("01-25"), after -> DAILY.next(after), MissedRuns.ALL);
        advanceToRun(day("01-26"));

        assertThat(log.dueTimes()).containsExactly(day("01-10"), day("01-26"));
    }

    @Test
    void scheduleThatDiffersOnlyAtNightIsANewOne() {
        ScheduledJob before = start("a", Schedule.cron("* 9-17 * * *", ZoneOffset.UTC), log.brief("a"));

        deploy(before, minute(600), EACH_MINUTE, MissedRuns.ALL);

        assertThat(log.size()).isZero();
        assertThat(runs(Outcome.SKIPPED)).singleElement().satisfies(skipped -> {
            assertThat(skipped.dueAt()).isEqualTo(minute(1));
            assertThat(skipped.reason()).contains("schedule was changed");
        });
    }

    @Test
    void rollingDeploymentRunsNoFormerDueTime() {
        ScheduledJob before = start("a", ON_THE_10TH, log.brief("a"));
        advanceToRun(day("01-10"));
        setClocks(day("01-25"));
        ScheduledJob next = start("b", DAILY, log.brief("b"), options -> options.missedRuns(MissedRuns.ALL));
        exchange(next);

        await(before.closeAsync());
        advanceToRun(day("01-26"));

        assertThat(log.dueTimes()).containsExactly(day("01-10"), day("01-26"));
    }

    @Test
    void rollbackRunsNoDueTimeFromTheTimeBetween() {
        ScheduledJob first = start("a", ON_THE_10TH, log.brief("a"));
        advanceToRun(day("01-10"));
        ScheduledJob second = deploy(first, day("01-25"), ON_THE_11TH, MissedRuns.LATEST);
        setClocks(day("02-10").plusSeconds(3_600));

        deploy(second, clock.instant(), ON_THE_10TH, MissedRuns.ALL);
        advanceToRun(day("03-10"));

        assertThat(log.dueTimes()).containsExactly(day("01-10"), day("03-10"));
    }

    @Test
    void restartWithAnEqualLambdaCatchesUp() {
        ScheduledJob before = start("a", DAILY, log.brief("a"));

        deploy(before, day("01-03").plusSeconds(3_600), after -> DAILY.next(after), MissedRuns.ALL);

        assertThat(log.dueTimes()).containsExactly(day("01-02"), day("01-03"));
    }

    /** The two schedules differ in one hour of the day only. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @SuppressWarnings("UnnecessaryMethodReference") // The reference hides which kind of schedule it is.
    void scheduleWithOneMoreHourIsANewOne(boolean asLambda) {
        Schedule former = Schedule.cron("0 */5 9-17 * * *", ZoneOffset.UTC);
        Schedule longer = Schedule.cron("0 */5 9-18 * * *", ZoneOffset.UTC);
        clock.set(minute(180));
        ScheduledJob before = start("a", asLambda ? former::next : former, log.brief("a"));

        deploy(before, minute(511), asLambda ? longer::next : longer, MissedRuns.LATEST);

        assertThat(log.size()).isZero();
    }

    /** No sample of due times reaches so far. */
    @Test
    void cronThatDiffersOnlyInADistantMonthIsANewOne() {
        ScheduledJob before = start("a", Schedule.cron("0 * * 1-10 *", ZoneOffset.UTC), log.brief("a"));

        deploy(before, day("11-15"), Schedule.cron("0 * * 1-11 *", ZoneOffset.UTC), MissedRuns.LATEST);

        assertThat(log.size()).isZero();
    }

    @Test
    void restartWithAnotherSpellingCatchesUp() {
        ScheduledJob before = start("a", DAILY, log.brief("a"));

        deploy(
                before,
                day("01-02").plusSeconds(3_600),
                Schedule.quartzCron("0 0 0 ? * 1-7", ZoneId.of("UTC")),
                MissedRuns.ALL);

        assertThat(log.dueTimes()).containsExactly(day("01-02"));
    }

    // ---- restarts and outages

    @Test
    void restartUnderTheSameNameRunsTheDueTimeOnce() {
        fixture().require(FaultKind.EXPIRE, FaultKind.HANG);
        Quorate killed = open("a", Duration.ofSeconds(30));
        start(killed, EACH_HOUR, log.brief("killed"), options -> options.clock(new ManualClock(NOON)));
        eventuallyIdle();
        ScheduledJob restarted = start("a", EACH_HOUR, log.brief("restarted"));
        eventually(() -> restarted.isWaiting(), "it waits for the old session");
        setClocks(minute(60));

        fixture().expire(session(killed));

        eventually(() -> runs(Outcome.SUCCEEDED).size() == 1, "the due time runs");
        assertThat(log.all()).extracting(entry -> entry.instance).containsExactly("restarted");
    }

    @ParameterizedTest
    @EnumSource(names = {"SKIP", "LATEST"})
    void absenceWithinTheToleranceCausesOneRun(MissedRuns missed) {
        Schedule often = Schedule.every(Duration.ofSeconds(5));
        ScheduledJob before = start("a", often, log.brief("a"));

        deploy(before, minute(4), often, missed);

        assertThat(log.dueTimes()).containsExactly(minute(4));
        assertThat(runs(Outcome.SKIPPED)).singleElement().satisfies(skipped -> {
            assertThat(skipped.dueAt()).isEqualTo(NOON.plusSeconds(5));
            assertThat(skipped.lastDueAt()).isEqualTo(minute(4).minusSeconds(5));
        });
    }

    @Test
    void dueTimesDuringAPauseAreRecorded() {
        ScheduledJob job = start("a", EACH_MINUTE, log.brief("a"));
        eventuallyIdle();
        await(job.pauseAsync("maintenance"));
        setClocks(minute(3));

        await(job.resumeAsync());

        eventually(() -> runs(Outcome.SKIPPED).size() == 1, "the skip is recorded");
        assertThat(runs(Outcome.SKIPPED).get(0).lastDueAt()).isEqualTo(minute(3));
        assertThat(runs(Outcome.SKIPPED).get(0).reason()).contains("paused");
        assertThat(log.size()).isZero();
    }

    // ---- shutdown

    @Test
    void slowShutdownDoesNotOverlapRuns() {
        ScheduledJob closing = start("a", EACH_MINUTE, log.lasting("a"), options -> options.closeTimeout(LONG_TIMEOUT));
        eventuallyIdle();
        ScheduledJob job = start("b", EACH_MINUTE, log.brief("b"));
        advanceToRun(minute(1));

        CompletableFuture<Void> closed = closing.closeAsync();
        setClocks(minute(2));
        exchange(job);
        assertThat(log.last().run.isHeld()).isTrue();
        assertThat(log.size()).isOne();
        assertThat(closed).isNotDone();
        log.last().end.complete(null);
        await(closed);

        assertThat(closing).matches(Closings::isClosedCleanly);
        eventually(() -> runs(Outcome.SUCCEEDED).size() == 1, "the work was done");
        setClocks(minute(3));
        eventually(() -> log.size() == 2, "the next due time runs");
        assertThat(log.last().run.dueAt()).isEqualTo(minute(3));
    }

    @Test
    void runThatDoesNotEndIsLostWithItsClient() {
        ScheduledJob closing =
                start("a", EACH_MINUTE, log.lasting("a"), options -> options.closeTimeout(Duration.ofMillis(200)));
        eventuallyIdle();
        start("b", EACH_MINUTE, log.brief("b"));
        advanceToRun(minute(1));

        CompletableFuture<Void> closed = closing.closeAsync();
        eventually(() -> Closings.isClosedByForce(closing), "the job has stopped waiting");
        assertThat(closed).isNotDone();
        assertThat(runs(Outcome.RUNNING)).hasSize(1);
        await(clients().get(0).closeAsync());
        eventually(() -> runs(Outcome.LOST).size() == 1, "the loss is recorded");
        log.last().end.complete(null);
        advanceToRun(minute(2));
    }

    /** No task runs, so there is nothing to wait for but an answer that may never come. */
    @Test
    void closeDoesNotWaitLongForAnUnansweredClaim() {
        fixture().require(FaultKind.STOP_SERVICE);
        AtomicReference<Instant> lastReading = new AtomicReference<>();
        // A long session: the leadership is still held when the next due time is claimed.
        ScheduledJob job = ScheduledJob.builder(NAME, EACH_MINUTE)
                .asyncTask(log.brief("a"))
                .clock(() -> {
                    Instant now = clock.instant();
                    lastReading.set(now);
                    return now;
                })
                .closeTimeout(LONG_TIMEOUT)
                .build(open("a", Duration.ofMinutes(1)));
        start(job, clock);
        eventuallyIdle();
        exchange(job);

        fixture().stopService();
        clock.set(minute(1));
        eventually(() -> minute(1).equals(lastReading.get()), "the run is being claimed");
        CompletableFuture<Void> closed = job.closeAsync();

        eventually(() -> Closings.isClosedCleanly(job), "the job is closed");
        fixture().startService();
        await(closed);
        assertThat(log.size()).isZero();
    }

    @Test
    void runThatGivesUpAtShutdownIsRepeatedIfThatIsWanted() {
        ScheduledJob closing = start(
                "a",
                EACH_MINUTE,
                log.obedient("a"),
                options -> options.repeatLostRuns(true).closeTimeout(SHORT_TIMEOUT));
        eventuallyIdle();
        start("b", EACH_MINUTE, log.brief("b"), options -> options.repeatLostRuns(true));
        advanceToRun(minute(1));

        await(closing.closeAsync());

        eventually(() -> log.size() == 2, "the run is repeated");
        assertThat(log.dueTimes()).containsExactly(minute(1), minute(1));
        assertThat(log.last().run.isRepeated()).isTrue();
        eventually(() -> runs(Outcome.STOPPED).size() == 1, "the first attempt is recorded");
    }

    /** The task gives up within the call that tells it to stop, so that this call has not ended yet. */
    @Tag("real-time")
    @Test
    void runThatGivesUpAtOnceIsNoFailure() {
        assumeRealTime();
        Quorate client = open("a", options -> options.callbackExecutor(Runnable::run));
        ScheduledJob closing =
                start(client, EACH_MINUTE, log.obedient("a"), options -> options.closeTimeout(SHORT_TIMEOUT));
        advanceToRun(minute(1));

        await(closing.closeAsync());

        eventually(() -> runs(Outcome.STOPPED).size() == 1, "the end is recorded");
    }

    @Tag("real-time")
    @Test
    void closeInterruptsABlockingTaskAfterTheTimeout() {
        assumeRealTime();
        ScheduledJob job = ScheduledJob.builder(NAME, EACH_MINUTE)
                .task(log.blocking("a"))
                .clock(clock)
                .closeTimeout(SHORT_TIMEOUT)
                .build(open("a"));
        start(job, clock);
        advanceToRun(minute(1));

        job.close();

        assertThat(job).matches(Closings::isClosedCleanly);
        assertThatThrownBy(job::start).isInstanceOf(IllegalStateException.class).hasMessageContaining("is closed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void runFinishesWithinTheCloseTimeout(boolean closesClient) {
        Quorate client = open("a");
        ScheduledJob job = start(client, EACH_MINUTE, log.obedient("a"), options -> options);
        advanceToRun(minute(1));

        CompletableFuture<Void> closed = closesClient ? client.closeAsync() : job.closeAsync();
        await(job.viewAsync());

        assertThat(log.last().run.shouldStop()).isFalse();
        assertThat(closed).isNotDone();
        log.last().end.complete(null);
        await(closed);
        eventually(() -> runs(Outcome.SUCCEEDED).size() == 1, "the run has succeeded");
    }

    /** Closes an idle job, and starts its successor at a later time. */
    private ScheduledJob deploy(ScheduledJob before, Instant time, Schedule schedule, MissedRuns missed) {
        eventuallyIdle();
        await(before.closeAsync());
        clock.set(time);
        ScheduledJob job = start("a", schedule, log.brief("a"), options -> options.missedRuns(missed));
        eventuallyIdle();
        // The next due time of the former schedule may have made the job look idle.
        eventually(() -> current().nextDueAt().equals(schedule.next(time)), "the new schedule applies");
        eventuallyIdle();
        return job;
    }

    private static Instant day(String monthAndDay) {
        return Instant.parse("2026-" + monthAndDay + "T00:00:00Z");
    }
}
