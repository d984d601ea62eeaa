package io.quorate.job.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.job.JobRun;
import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.job.ScheduledJob.MissedRuns;
import io.quorate.leader.testing.Closings;
import io.quorate.recipe.RecipeState;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.support.Gate;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scheduled jobs during outages and hangs that outlast a session, in virtual time. */
@ParameterizedClass
@MethodSource("io.quorate.support.Seeds#ofContracts")
@Gate
final class JobOutageTest extends JobContract {

    private final long seed;

    JobOutageTest(long seed) {
        this.seed = seed;
    }

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(seed, Duration.ofMillis(seed % 4 * 3));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void dueTimeDuringAnOutageRunsOnce(int instances) {
        for (int i = 0; i < instances; i++) {
            start(open("a" + i, Duration.ofSeconds(15)), EACH_HOUR, log.brief("a"), options -> options);
        }
        eventuallyIdle();

        fixture().stopService();
        clock.set(minute(60));
        pass(25);
        fixture().startService();
        pass(60);

        assertThat(log.dueTimes()).containsExactly(minute(60));
        assertThat(current().runs()).singleElement().matches(run -> run.outcome() == Outcome.SUCCEEDED);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void claimWhoseReplyCameTooLateRunsOnce(int instances) {
        Session session = cutOffAfterTheClaim(EACH_HOUR, instances, MissedRuns.LATEST);

        fixture().restore(session);
        pass(60);

        assertThat(log.dueTimes()).containsExactly(minute(60));
        assertThat(log.last().run.isRepeated()).isFalse();
        assertThat(current().runs()).singleElement().matches(run -> run.outcome() == Outcome.SUCCEEDED);
    }

    @Test
    void claimThatIsTakenBackTooLateForSkipIsSkipped() {
        Session session = cutOffAfterTheClaim(EACH_HOUR, 1, MissedRuns.SKIP);
        clock.set(minute(90));

        fixture().restore(session);
        pass(60);

        assertThat(log.size()).isZero();
        assertThat(current().runs()).singleElement().matches(run -> run.outcome() == Outcome.SKIPPED);
    }

    @Test
    void claimThatALaterRunOvertookIsSkipped() {
        Session session = cutOffAfterTheClaim(EACH_HOUR, 2, MissedRuns.LATEST);
        advanceToRun(minute(120));

        fixture().restore(session);
        pass(60);

        assertThat(log.dueTimes()).containsExactly(minute(120));
        assertThat(runs(Outcome.LOST)).isEmpty();
        assertThat(runs(Outcome.SKIPPED))
                .singleElement()
                .matches(run -> run.dueAt().equals(minute(60)));
    }

    /** Lets the claim of the first instance take effect, and cuts that instance off for longer than its session. */
    private Session cutOffAfterTheClaim(Schedule schedule, int instances, MissedRuns missed) {
        Quorate first = open("a");
        start(first, schedule, log.brief("a"), options -> options.missedRuns(missed));
        eventuallyIdle();
        for (int i = 1; i < instances; i++) {
            start("b", schedule, log.brief("b"));
        }
        pass(1);
        Session session = session(first);
        fixture().loseNextReply(session);
        clock.set(minute(60));
        eventually(() -> session.state() != SessionState.CONNECTED, "the reply is lost");
        fixture().cut(session);
        fixture().expire(session);
        pass(25);
        assertThat(log.size()).isZero();
        assertThat(current().runs()).as("the claim").hasSize(1);
        return session;
    }

    @Test
    void instanceThatIsClosedDuringAnOutageLosesNoRun() {
        Quorate client = open("a", Duration.ofSeconds(15));
        ScheduledJob job = start(client, EACH_HOUR, log.brief("a"), options -> options);
        eventuallyIdle();
        fixture().stopService();
        pass(1);
        clock.set(minute(60));
        pass(2);

        job.closeAsync();
        pass(5);
        fixture().startService();
        start("b", EACH_HOUR, log.brief("b"));
        pass(60);

        assertThat(log.dueTimes()).containsExactly(minute(60));
        assertThat(runs(Outcome.LOST)).isEmpty();
    }

    @Test
    void runThatSucceededDuringAnOutageIsNotLost() {
        Quorate client = open("a");
        start(client, EACH_HOUR, log.lasting("a"), options -> options.repeatLostRuns(true));
        advanceToRun(minute(60));
        Session session = session(client);

        fixture().cut(session);
        log.last().end.complete(null);
        pass(25);
        fixture().restore(session);
        pass(60);

        assertThat(log.size()).isOne();
        assertThat(current().runs()).singleElement().matches(run -> run.outcome() == Outcome.SUCCEEDED);
    }

    /** The instance learns late of the other one's last run. That must not look like a clock that is ahead. */
    @Test
    void instanceThatWasCutOffRunsTheLatestDueTimeOnly() {
        ScheduledJob other = start("a", EACH_MINUTE, log.brief("a"));
        eventuallyIdle();
        Quorate client = open("b");
        start(client, EACH_MINUTE, log.brief("b"), options -> options);
        pass(1);
        Session session = session(client);
        fixture().cut(session);
        advanceToRun(minute(1));
        await(other.closeAsync());
        pass(25);

        clock.set(minute(5));
        fixture().restore(session);
        pass(60);

        assertThat(log.dueTimes()).containsExactly(minute(1), minute(5));
    }

    @Test
    void dueTimeBetweenTwoStartsOfANewScheduleIsRecorded() {
        start("old", EACH_HOUR, log.lasting("old"));
        advanceToRun(minute(60));
        Quorate first = open("first", Duration.ofMinutes(1));
        start(first, EACH_MINUTE, log.brief("first"), options -> options);
        Session session = session(first);
        fixture().cut(session);
        clock.set(minute(61));
        start("second", EACH_MINUTE, log.brief("second"));
        log.last().end.complete(null);
        pass(5);

        fixture().restore(session);

        eventually(() -> runs(Outcome.SKIPPED).size() == 1, "the skip is recorded");
        assertThat(runs(Outcome.SKIPPED).get(0).dueAt()).isEqualTo(minute(61));
    }

    @Test
    void outageWithinTheToleranceCausesOneRun() {
        start("a", EACH_MINUTE, log.brief("a"));
        advanceToRun(minute(1));
        eventuallyIdle();

        fixture().stopService();
        for (int minute = 2; minute <= 5; minute++) {
            // The job measures the age of its last run with the ticker, so the ticker must keep up with the clock.
            pass(60);
            clock.set(minute(minute));
        }
        fixture().startService();
        pass(60);

        assertThat(log.dueTimes()).containsExactly(minute(1), minute(5));
    }

    @Test
    void runIsAskedToStopAfterTheCloseTimeout() {
        ScheduledJob job = start("a", EACH_MINUTE, log.lasting("a"));
        advanceToRun(minute(1));

        CompletableFuture<Void> closed = job.closeAsync();
        pass(9);
        assertThat(log.last().stopped).isFalse();
        eventually(() -> log.last().stopped, "the task is asked to stop");
        assertThat(log.last().heldWhenStopped).isTrue();
        pass(2);

        assertThat(closed).isNotDone();
        assertThat(job).matches(Closings::isClosedByForce);
        log.last().end.complete(null);
        await(closed);
    }

    @Test
    void scheduleThatFailsForAWhileLosesNoRun() {
        AtomicBoolean fails = new AtomicBoolean();
        Schedule flaky = after -> {
            if (fails.get()) {
                throw new IllegalStateException("a user's schedule fails");
            }
            return EACH_HOUR.next(after);
        };
        start("a", flaky, log.lasting("a"));
        advanceToRun(minute(60));

        fails.set(true);
        log.last().end.complete(null);
        clock.set(minute(120));
        pass(20);
        fails.set(false);

        eventually(() -> log.dueTimes().contains(minute(120)), "the next due time runs");
        assertThat(runs(Outcome.SUCCEEDED)).hasSize(1);
        log.last().end.complete(null);
    }

    /** The close comes before the claim, while it is on its way, or after its reply. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void closeAtTheDueTimeLosesNoRun(boolean closesClient) {
        int hours = 0;
        for (int micros = 0; micros <= 20_000; micros += 500) {
            Quorate client = open("a");
            ScheduledJob job = start(client, EACH_HOUR, log.brief("a"), builder -> builder);
            pass(2);
            Instant dueAt = minute(60 * ++hours);
            int readings = clock.readings();
            clock.set(dueAt);
            while (clock.readings() == readings) {
                fixture().virtualTime().orElseThrow().advance(Duration.ofNanos(500_000));
            }
            fixture().virtualTime().orElseThrow().advance(Duration.ofNanos(micros * 1_000L));

            await(closesClient ? client.closeAsync() : job.closeAsync());
            ScheduledJob next = start("b", EACH_HOUR, log.brief("b"));
            pass(2);
            await(next.closeAsync());

            assertThat(log.dueTimes())
                    .as("closed after %d microseconds", micros)
                    .hasSize(hours)
                    .endsWith(dueAt);
            assertThat(runs(Outcome.LOST)).isEmpty();
        }
    }

    @Test
    void jobThatIsClosedBeforeTheReplyTakesItsClaimBack() {
        Quorate client = open("a", Duration.ofSeconds(30));
        ScheduledJob job = start(client, EACH_HOUR, log.brief("a"), builder -> builder);
        eventuallyIdle();
        pass(1);
        Session session = session(client);
        fixture().loseNextReply(session);
        clock.set(minute(60));
        eventually(() -> session.state() != SessionState.CONNECTED, "the reply is lost");
        fixture().cut(session);

        job.closeAsync();
        pass(5);
        fixture().restore(session);
        start("b", EACH_HOUR, log.brief("b"));
        pass(60);

        assertThat(log.dueTimes()).containsExactly(minute(60));
        assertThat(runs(Outcome.LOST)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "6, 0"})
    void restartBesideAnotherScheduleCatchesUpIfBrief(int minutesLate, int runs) {
        start("old", Schedule.every(Duration.ofDays(1)), log.brief("old"));
        eventuallyIdle();
        ScheduledJob canary = start("new", EACH_HOUR, log.brief("new"));
        pass(2);
        await(canary.closeAsync());

        clock.set(minute(60 + minutesLate));
        start("new", EACH_HOUR, log.brief("new"));
        pass(5);

        assertThat(log.size()).isEqualTo(runs);
        assertThat(current().runs()).extracting(run -> run.dueAt()).containsExactly(minute(60));
    }

    @Test
    void soleInstanceAbandonsATaskThatHangsAfterALoss() {
        Quorate client = open("a");
        ScheduledJob job = start(client, EACH_MINUTE, log.lasting("a"), builder -> builder);
        advanceToRun(minute(1));
        RunLog.Entry hanging = log.last();

        fixture().expire(session(client));
        pass(30);

        assertThat(current().running()).isEmpty();
        assertThat(job.state()).isEqualTo(RecipeState.DEGRADED);
        assertThat(job.lastFailure().orElseThrow()).hasMessageContaining("ignored the request to stop");
        advanceToRun(minute(2));
        assertThat(log.last().run.token()).isGreaterThan(hanging.run.token());

        hanging.end.complete(null);
        eventually(() -> job.state() == RecipeState.ACTIVE, "the job has recovered");
        log.last().end.complete(null);
    }

    @Test
    void outageAfterARunDoesNotCountAsAHang() {
        Quorate client = open("a");
        ScheduledJob job = start(client, EACH_HOUR, log.lasting("a"), builder -> builder);
        advanceToRun(minute(60));

        fixture().stopService();
        log.last().end.complete(null);
        pass(120);

        assertThat(job.state()).isEqualTo(RecipeState.JOINING);
        fixture().startService();
    }

    /** An idle instance hands over after ten minutes. With the longer interval, the same one would get every run. */
    @ParameterizedTest
    @ValueSource(ints = {2, 700})
    void instanceWhoseTaskFailsLeavesRunsToAHealthyOne(int secondsBetweenRuns) {
        AtomicBoolean isBroken = new AtomicBoolean(true);
        ScheduledJob broken = start(
                "a",
                EACH_HOUR,
                run -> isBroken.get() ? failure("a", run) : log.brief("a").run(run));
        eventuallyIdle();
        ScheduledJob healthy = start("b", EACH_HOUR, log.brief("b"));

        passHours(1, 20, secondsBetweenRuns);

        assertThat(log.size()).isEqualTo(20);
        assertThat(log.all()).filteredOn(entry -> entry.instance.equals("a")).hasSizeBetween(1, 2);
        assertThat(broken.state()).isEqualTo(RecipeState.DEGRADED);
        assertThat(broken.lastFailure().orElseThrow()).hasMessage("the database is down");

        isBroken.set(false);
        await(healthy.closeAsync());
        passHours(21, 21, 2);

        assertThat(log.last().instance).isEqualTo("a");
        assertThat(broken.state()).isEqualTo(RecipeState.ACTIVE);
    }

    @Test
    void taskThatFailsEverywhereRunsForEachDueTime() {
        start("a", EACH_HOUR, run -> failure("a", run));
        start("b", EACH_HOUR, run -> failure("b", run));
        eventuallyIdle();

        passHours(1, 6, 2);

        assertThat(runs(Outcome.FAILED)).hasSize(6);
    }

    @ParameterizedTest
    @CsvSource({"2, SUCCEEDED", "3, FAILED"})
    void failedTaskIsRetriedAfterGrowingDelays(int failures, Outcome outcome) {
        start(
                "a",
                EACH_HOUR,
                run -> log.size() < failures
                        ? failure("a", run)
                        : log.brief("a").run(run),
                builder -> builder.retries(2, Duration.ofSeconds(10)));
        advanceToRun(minute(60));

        pass(29);
        assertThat(log.size()).isEqualTo(2);
        pass(600);

        assertThat(log.all()).extracting(entry -> entry.run.isRepeated()).containsExactly(false, true, true);
        assertThat(current().runs()).extracting(run -> run.outcome()).containsExactly(outcome);
    }

    @Test
    void closeDoesNotWaitForARetry() {
        ScheduledJob job =
                start("a", EACH_HOUR, run -> failure("a", run), builder -> builder.retries(2, Duration.ofSeconds(5)));
        advanceToRun(minute(60));
        pass(1);

        CompletableFuture<Void> closed = job.closeAsync();
        pass(1);

        assertThat(closed).isDone();
        assertThat(runs(Outcome.FAILED)).hasSize(1);
    }

    private CompletionStage<?> failure(String instance, JobRun run) {
        return log.brief(instance).run(run).thenRun(() -> {
            throw new IllegalStateException("the database is down");
        });
    }

    private void passHours(int first, int last, int secondsEach) {
        for (int hour = first; hour <= last; hour++) {
            clock.set(minute(60 * hour));
            pass(secondsEach);
        }
    }

    private void pass(int seconds) {
        fixture().virtualTime().orElseThrow().advance(Duration.ofSeconds(seconds));
    }
}
