package io.quorate.job.testing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.ScheduledJob;
import io.quorate.job.ScheduledJob.MissedRuns;
import io.quorate.recipe.RecipeState;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.FaultKind;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Contract of scheduled jobs, for every backend.
 *
 * <p>A backend's test module extends this class and supplies a fixture. The wall clocks are the test's, so no test
 * waits for a due time.
 */
public abstract class ScheduledJobContract extends JobContract {

    // ---- one run for each due time

    @Test
    void clockSkewDoesNotDuplicateRuns() {
        ManualClock ahead = new ManualClock(NOON.plus(Duration.ofMinutes(3)));
        start("a", EACH_MINUTE, log.brief("a"), ahead);
        start("b", EACH_MINUTE, log.brief("b"));
        eventuallyHandedOver();

        for (int minute = 1; minute <= 12; minute++) {
            ahead.advance(Duration.ofMinutes(1));
            setClocks(clock.instant().plus(Duration.ofMinutes(1)));
            eventuallyHandedOver();
        }

        List<Instant> dueTimes = log.dueTimes();
        assertThat(dueTimes)
                .as(
                        "each due time has one run, in order; the runs are %s",
                        current().runs())
                .containsExactlyElementsOf(IntStream.range(0, dueTimes.size())
                        .mapToObj(i -> dueTimes.get(0).plus(Duration.ofMinutes(i)))
                        .toList());
        assertThat(dueTimes.get(0)).isBeforeOrEqualTo(minute(4));
        assertThat(dueTimes).contains(minute(12));
        assertThat(log.all()).extracting(entry -> entry.instance).contains("a", "b");
    }

    @Test
    void clockSetBackDoesNotRepeatRun() {
        ScheduledJob job = start("a", EACH_MINUTE, log.brief("a"));
        advanceToRun(minute(1));
        eventuallyIdle();

        setClocks(NOON.minus(Duration.ofMinutes(59)));
        exchange(job);
        setClocks(minute(1));
        exchange(job);
        assertThat(log.dueTimes()).containsExactly(minute(1));

        // Nothing but the clock says that the next due time has come.
        clock.set(minute(2));
        eventually(() -> log.dueTimes().equals(List.of(minute(1), minute(2))), "the next due time runs");
    }

    @Test
    void instancesTakeTurns() {
        Map<String, ScheduledJob> jobs = new HashMap<>();
        for (String name : List.of("a", "b", "c")) {
            ScheduledJob job = start(name, EACH_MINUTE, log.brief(name));
            jobs.put(name, job);
            eventually(() -> job.isWaiting() || job.leadership().isPresent(), "it has queued up");
        }

        for (int minute = 1; minute <= 4; minute++) {
            advanceToRun(minute(minute));
            // Two instances also wait before the handover, so their number alone does not show it.
            eventually(requireNonNull(jobs.get(log.last().instance))::isWaiting, "the instance has queued up again");
            eventually(
                    () -> instances.stream()
                                    .filter(each -> each.job().isWaiting())
                                    .count()
                            == 2,
                    "the others wait");
        }

        assertThat(log.all()).extracting(entry -> entry.instance).containsExactly("a", "b", "c", "a");
        assertThat(log.all()).extracting(entry -> entry.run.token()).isSorted();
    }

    // ---- long runs

    @Test
    void longRunKeepsOwnership() {
        ScheduledJob job = start("a", EACH_MINUTE, log.lasting("a"));
        eventuallyIdle();
        start("b", EACH_MINUTE, log.brief("b"));
        advanceToRun(minute(1));

        setClocks(minute(4).plusSeconds(30));
        exchange(job);
        assertThat(log.size()).isOne();
        assertThat(log.last().run.isHeld()).isTrue();
        log.last().end.complete(null);
        eventuallyIdle();

        assertThat(log.size()).isOne();
        assertThat(runs(Outcome.SKIPPED)).singleElement().satisfies(skipped -> {
            assertThat(skipped.dueAt()).isEqualTo(minute(2));
            assertThat(skipped.lastDueAt()).isEqualTo(minute(4));
            assertThat(skipped.reason()).contains("was in progress");
        });
        advanceToRun(minute(5));
        assertThat(log.last().instance).isEqualTo("b");
    }

    @Test
    void dueTimeDuringARequestedRunRunsAfterIt() {
        ScheduledJob job = start("a", EACH_HOUR, log.lasting("a"));
        eventuallyIdle();
        setClocks(minute(59));
        await(job.runNowAsync());
        eventually(() -> log.size() == 1, "the requested run begins");
        assertThat(log.last().run.dueAt()).isEqualTo(minute(59));

        setClocks(minute(61));
        log.last().end.complete(null);

        eventually(() -> log.size() == 2, "the due time runs");
        assertThat(log.last().run.dueAt()).isEqualTo(minute(60));
        log.last().end.complete(null);
    }

    @Test
    void briefDisconnectDoesNotInterruptRun() {
        fixture().require(FaultKind.CUT);
        Quorate client = open("a");
        start(client, EACH_MINUTE, log.lasting("a"), options -> options);
        advanceToRun(minute(1));
        Session session = session(client);

        fixture().cut(session);
        eventually(() -> session.state() != SessionState.CONNECTED, "the connection is lost");
        fixture().restore(session);
        eventually(() -> session.state() == SessionState.CONNECTED, "the connection is back");

        assertThat(log.last().stopped).isFalse();
        assertThat(log.last().run.isHeld()).isTrue();
        log.last().end.complete(null);
        eventually(() -> runs(Outcome.SUCCEEDED).size() == 1, "the run has succeeded");
        assertThat(log.size()).isOne();
    }

    @Test
    void runContinuesThroughTheDeathOfTheServicesLeader() {
        fixture().require(FaultKind.KILL_LEADER);
        // On a busy machine, an election may take longer than the usual timeout. The run would then have to stop.
        ScheduledJob job = start(open("a", Duration.ofSeconds(40)), EACH_MINUTE, log.lasting("a"), options -> options);
        advanceToRun(minute(1));

        fixture().killLeader();
        exchange(job);

        assertThat(log.last().stopped).isFalse();
        log.last().end.complete(null);
        eventually(() -> runs(Outcome.SUCCEEDED).size() == 1, "the run has succeeded");
    }

    // ---- lost and failed runs

    @Test
    void jobMovesAfterCrash() {
        fixture().require(FaultKind.EXPIRE);
        Quorate first = open("a");
        start(first, EACH_MINUTE, log.lasting("a"), options -> options);
        eventuallyIdle();
        start("b", EACH_MINUTE, log.brief("b"));
        advanceToRun(minute(1));

        fixture().expire(session(first));

        eventually(() -> runs(Outcome.LOST).size() == 1, "the loss is recorded");
        assertThat(runs(Outcome.LOST).get(0).instance()).isEqualTo("a");
        assertThat(runs(Outcome.LOST).get(0).dueAt()).isEqualTo(minute(1));
        setClocks(minute(2));
        eventually(() -> log.size() == 2, "the next due time runs");
        assertThat(log.last().instance).isEqualTo("b");
        assertThat(log.last().run.dueAt()).isEqualTo(minute(2));
        assertThat(log.last().run.isRepeated()).isFalse();
        log.all().get(0).end.complete(null);
    }

    @Test
    void lostRunIsRepeatedIfThatIsWanted() {
        fixture().require(FaultKind.EXPIRE);
        Quorate first = open("a");
        start(first, EACH_MINUTE, log.lasting("a"), options -> options.repeatLostRuns(true));
        eventuallyIdle();
        start("b", EACH_MINUTE, log.brief("b"), options -> options.repeatLostRuns(true));
        advanceToRun(minute(1));

        fixture().expire(session(first));

        eventually(() -> log.size() == 2, "the run is repeated");
        assertThat(log.last().instance).isEqualTo("b");
        assertThat(log.last().run.dueAt()).isEqualTo(minute(1));
        assertThat(log.last().run.isRepeated()).isTrue();
        assertThat(log.last().run.token()).isGreaterThan(log.all().get(0).run.token());
        log.all().get(0).end.complete(null);
        advanceToRun(minute(2));
    }

    @Test
    void disconnectedRunStopsBeforeNextStarts() {
        fixture().require(FaultKind.HANG);
        Quorate first = open("a");
        start(first, EACH_MINUTE, log.lasting("a"), options -> options);
        eventuallyIdle();
        start("b", EACH_MINUTE, log.brief("b"));
        advanceToRun(minute(1));
        RunLog.Entry cutOff = log.last();
        Session session = session(first);

        fixture().hang(session);
        setClocks(minute(2));
        eventually(() -> log.size() == 2, "the next due time runs");

        eventually(() -> cutOff.stopped, "it was asked to stop");
        if (fixture().virtualTime().isPresent()) {
            assertThat(cutOff.begunWhenStopped).isOne();
        }
        assertThat(cutOff.run.isHeld()).isFalse();
        fixture().restore(session);
        assertThatThrownBy(() -> await(first.commitAsync(Commit.builder()
                        .guard(cutOff.run.guard())
                        .create(Key.of("/invoices"), Bytes.utf8("late"))
                        .build())))
                .matches(CommitFailedException.Reason.GUARD_FAILED::isReasonOf, "GUARD_FAILED");
        cutOff.end.complete(null);
    }

    /** When an instance crashes. */
    enum Step {
        CLAIMING,
        RUNNING,
        ENDING
    }

    @ParameterizedTest
    @EnumSource
    void crashDoesNotBlockNextRun(Step step) {
        fixture().require(FaultKind.EXPIRE, FaultKind.LOSE_REPLY);
        Quorate first = open("a");
        start(first, EACH_MINUTE, log.lasting("a"), options -> options);
        eventuallyIdle();
        ScheduledJob job = start("b", EACH_MINUTE, log.brief("b"));
        eventually(() -> job.isWaiting(), "b waits");
        Session session = session(first);
        if (step == Step.CLAIMING) {
            fixture().loseNextReply(session);
            setClocks(minute(1));
            eventually(() -> !runs(Outcome.RUNNING).isEmpty(), "the run is claimed");
        } else {
            advanceToRun(minute(1));
        }
        if (step == Step.ENDING) {
            fixture().loseNextReply(session);
            log.last().end.complete(null);
            eventually(() -> !runs(Outcome.SUCCEEDED).isEmpty(), "the end is recorded");
        }

        fixture().expire(session);
        setClocks(minute(2));

        eventually(() -> log.dueTimes().contains(minute(2)), "the following due time runs");
        assertThat(log.dueTimes()).doesNotHaveDuplicates();
        log.all().forEach(entry -> entry.end.complete(null));
    }

    @Test
    void instanceWhoseClockFailsLeavesTheJobToTheOthers() {
        AtomicBoolean broken = new AtomicBoolean();
        start(
                "a",
                EACH_MINUTE,
                log.brief("a"),
                builder -> builder.clock(() -> {
                    if (broken.get()) {
                        throw new IllegalStateException("a user's clock fails");
                    }
                    return clock.instant();
                }));
        eventuallyIdle();
        start("b", EACH_MINUTE, log.brief("b"));

        broken.set(true);

        advanceToRun(minute(1));
    }

    @Test
    void runWhoseTicketAnOperatorDeletedStops() {
        fixture().require(FaultKind.DELETE_RAW);
        start("a", EACH_MINUTE, log.obedient("a"));
        advanceToRun(minute(1));

        fixture().deleteRaw(log.last().run.guard().key());

        eventually(() -> log.last().stopped, "the task is asked to stop");
        eventually(() -> runs(Outcome.LOST).size() == 1, "the loss is recorded");
        advanceToRun(minute(2));
    }

    @Test
    void failedRunIsRecordedAndTheNextOneRuns() {
        start("a", EACH_MINUTE, log.lasting("a"));
        advanceToRun(minute(1));

        log.last().end.completeExceptionally(new IllegalStateException("a task fails"));

        eventually(() -> runs(Outcome.FAILED).size() == 1, "the failure is recorded");
        assertThat(runs(Outcome.FAILED).get(0).reason()).contains("a task fails");
        advanceToRun(minute(2));
        log.last().end.complete(null);
    }

    // ---- missed runs

    @ParameterizedTest
    @EnumSource
    void missedRunsAreUpToTheOptions(MissedRuns missed) {
        ScheduledJob before = start("a", EACH_HOUR, log.brief("a"));
        eventuallyIdle();
        await(before.closeAsync());
        instances.clear();
        setClocks(clock.instant().plus(Duration.ofMinutes(210)));

        start("b", EACH_HOUR, log.brief("b"), options -> options.missedRuns(missed));
        eventuallyIdle();

        List<Instant> all = List.of(minute(60), minute(120), minute(180));
        int runs = missed == MissedRuns.ALL ? 3 : missed == MissedRuns.LATEST ? 1 : 0;
        assertThat(log.dueTimes()).isEqualTo(all.subList(3 - runs, 3));
        assertThat(runs(Outcome.SKIPPED)).hasSize(runs == 3 ? 0 : 1).allSatisfy(skipped -> {
            assertThat(skipped.dueAt()).isEqualTo(minute(60));
            assertThat(skipped.lastDueAt()).isEqualTo(all.get(2 - runs));
        });
        setClocks(minute(240));
        eventually(() -> log.size() == runs + 1, "the next due time runs");
        assertThat(log.last().run.dueAt()).isEqualTo(minute(240));
    }

    // ---- operators

    @Test
    void pausedJobRunsOnlyOnRequest() {
        ScheduledJob first = start("a", EACH_MINUTE, log.brief("a"));
        eventuallyIdle();
        await(first.pauseAsync("the database moves"));
        await(first.closeAsync());
        instances.clear();

        // The pause survives the restart of all instances.
        ScheduledJob job = start("b", EACH_MINUTE, log.brief("b"));
        setClocks(minute(3));
        eventually(() -> current().pause().isPresent(), "the pause is seen");
        assertThat(current().pause().orElseThrow().reason()).isEqualTo("the database moves");
        assertThat(current().pause().orElseThrow().by()).isEqualTo("a");
        assertThat(current().nextDueAt()).isEmpty();
        await(job.runNowAsync());
        eventually(() -> log.size() == 1, "the requested run takes place");
        eventuallyIdle();
        setClocks(clock.instant().plus(Duration.ofSeconds(30)));
        await(job.resumeAsync());
        eventually(() -> current().pause().isEmpty(), "the pause is over");
        eventuallyIdle();
        // It has a due time of its own, although the request came at one of the schedule.
        assertThat(log.dueTimes()).containsExactly(minute(3).plusNanos(1));

        advanceToRun(minute(4));
    }

    /** The clock of the instance that asks is behind, and the job has no entry yet. */
    @Test
    void requestBeforeTheFirstTermBringsNoFormerDueTimesBack() {
        ScheduledJob job = ScheduledJob.builder(NAME, EACH_MINUTE)
                .asyncTask(log.brief("b"))
                .clock(new ManualClock(NOON.minus(Duration.ofHours(1))))
                .build(open("b"));
        await(job.pauseAsync("maintenance"));
        await(job.resumeAsync());
        await(job.runNowAsync());

        start("a", EACH_MINUTE, log.brief("a"), options -> options.missedRuns(MissedRuns.ALL));
        eventually(() -> log.size() > 0, "the requested run takes place");
        eventuallyIdle();

        assertThat(log.size()).as("only the requested run").isOne();
        advanceToRun(minute(1));
    }

    @Test
    void deletedEntryIsCreatedAgainAndNoDueTimeRunsTwice() {
        fixture().require(FaultKind.DELETE_RAW);
        ManualClock behind = new ManualClock(NOON);
        start("a", EACH_MINUTE, log.brief("a"));
        start("b", EACH_MINUTE, log.brief("b"), behind);
        eventuallyIdle();
        for (int minute = 1; minute <= 3; minute++) {
            setClocks(minute(minute));
            behind.set(minute(minute - 1));
            eventuallyIdle();
        }
        long revision = current().revision();

        fixture().deleteRaw(ENTRY);
        eventually(() -> current().revision() > revision, "the entry is there again");
        eventuallyIdle();
        // A due time may be left that only one of the clocks has reached; it runs now for the first time.
        assertThat(log.dueTimes()).doesNotHaveDuplicates();

        setClocks(minute(4));
        behind.set(minute(4));
        eventually(() -> log.dueTimes().contains(minute(4)), "the next due time runs");
        assertThat(log.dueTimes()).doesNotHaveDuplicates();
    }

    @Test
    void entryThatIsNotUnderstoodKeepsTheJobFromRunning() {
        Quorate client = open("a");
        await(client.commitAsync(
                Commit.builder().create(ENTRY, Bytes.utf8("quorate job 2")).build()));
        ScheduledJob job = start(client, EACH_MINUTE, log.brief("a"), options -> options);

        eventually(
                () -> job.state() == RecipeState.JOINING
                        && job.lastFailure()
                                .filter(failure ->
                                        String.valueOf(failure.getMessage()).contains("update this program"))
                                .isPresent(),
                "the state shows why");

        assertThat(log.size()).isZero();
        await(client.commitAsync(Commit.builder().delete(ENTRY).build()));
        advanceToRun(minute(1));
    }

    // ---- bad input

    @Test
    void badInputIsRefused() {
        Quorate client = open("a");
        ScheduledJob job = ScheduledJob.builder(NAME, EACH_MINUTE)
                .asyncTask(log.brief("a"))
                .clock(clock)
                .build(client);

        assertThatThrownBy(() -> client.startJob("a//b", EACH_MINUTE, run -> {}))
                .isInstanceOf(InvalidKeyException.class);
        assertThatThrownBy(() -> job.pauseAsync(" ")).hasMessageContaining("must not be blank");
        assertThatThrownBy(() -> job.pauseAsync("a\nb")).hasMessageContaining("control characters");
        assertThatThrownBy(() -> job.pauseAsync("x".repeat(257))).hasMessageContaining("at most 256 characters");
        assertThatThrownBy(() -> ScheduledJob.builder(NAME, EACH_MINUTE).tolerance(Duration.ofSeconds(-1)))
                .hasMessageContaining("must be 0 to 1000 days");
        assertThatThrownBy(() -> ScheduledJob.builder(NAME, EACH_MINUTE).tolerance(Duration.ofSeconds(Long.MAX_VALUE)))
                .hasMessageContaining("must be 0 to 1000 days");
        assertThat(await(client.getAsync(ENTRY))).isEmpty();
    }
}
