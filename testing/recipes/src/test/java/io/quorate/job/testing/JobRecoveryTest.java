package io.quorate.job.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.job.ScheduledJob.MissedRuns;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.DoublePredicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A job works again as soon as its instances and its service do. All times are minutes after noon. */
final class JobRecoveryTest extends JobContract {

    private static final Schedule EACH_5_MINUTES = Schedule.every(Duration.ofMinutes(5));
    private static final Duration BRIEF = Duration.ofSeconds(1);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(30);

    private record Attempt(long dueMinute, double startMinute, boolean fails) {}

    private final List<Attempt> attempts = new ArrayList<>();
    private long noonNanos;

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ZERO);
    }

    @BeforeEach
    void startAtNoon() {
        noonNanos = nanos();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"LATEST | [60, 240, 300, 360]", "ALL | [60, 120, 180, 240, 300, 360]"})
    void lateRunDoesNotCostTheNextOne(MissedRuns policy, String dueMinutes) {
        UnaryOperator<ScheduledJob.Builder> options = job -> job.missedRuns(policy);
        ScheduledJob first = startJob(EACH_HOUR, Duration.ofMinutes(20), never -> false, options);
        advanceTo(90);
        first.closeAsync();
        advanceTo(290);

        startJob(EACH_HOUR, Duration.ofMinutes(20), never -> false, options);
        advanceTo(380);

        assertThat(attempts.stream().map(Attempt::dueMinute).toList()).hasToString(dueMinutes);
    }

    @Test
    void runThatOutlastsItsIntervalStillCostsTheNextOne() {
        startJob(EACH_5_MINUTES, Duration.ofMinutes(6), never -> false, job -> job);
        advanceTo(27);

        assertThat(attempts).extracting(Attempt::dueMinute).containsExactly(5L, 15L, 25L);
    }

    /** An attempt of 40 seconds crosses a due time. The retries after it must not hold up the later runs. */
    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "40, false", "40, true"})
    void jobWithRetriesRunsSoonAfterTheServiceIsBack(int attemptSeconds, boolean hasBrokenInstance) {
        UnaryOperator<ScheduledJob.Builder> options = job -> job.retries(10, RETRY_DELAY);
        Duration attempt = Duration.ofSeconds(attemptSeconds);
        if (hasBrokenInstance) {
            startJob(EACH_5_MINUTES, attempt, always -> true, options);
        }
        startJob(EACH_5_MINUTES, attempt, minute -> minute < 72, options);

        advanceTo(hasBrokenInstance ? 86 : 76);

        assertThat(attempts).anyMatch(each -> !each.fails());
    }

    @Test
    void attemptThatCrossesTheNextDueTimeIsRetried() {
        startJob(EACH_5_MINUTES, Duration.ofMinutes(6), minute -> minute < 6, job -> job.retries(1, RETRY_DELAY));
        advanceTo(12);

        assertThat(attempts).extracting(Attempt::dueMinute).containsExactly(5L, 5L);
    }

    @Test
    void backlogOfAllMissedRunsKeepsItsRetries() {
        UnaryOperator<ScheduledJob.Builder> options =
                job -> job.missedRuns(MissedRuns.ALL).retries(3, Duration.ofMinutes(2));
        ScheduledJob first = startJob(EACH_5_MINUTES, BRIEF, never -> false, options);
        advanceTo(6);
        first.closeAsync();
        advanceTo(29);

        startJob(EACH_5_MINUTES, BRIEF, minute -> minute < 30, options);
        advanceTo(34);

        assertThat(attempts)
                .filteredOn(each -> !each.fails())
                .extracting(Attempt::dueMinute)
                .contains(10L, 15L, 20L, 25L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pausedJobRetriesBeyondTheNextDueTime(boolean isRequested) {
        ScheduledJob job =
                startJob(EACH_5_MINUTES, BRIEF, minute -> minute < 10, options -> options.retries(5, RETRY_DELAY));
        advanceTo(isRequested ? 4 : 6);
        await(job.pauseAsync("maintenance"));
        if (isRequested) {
            await(job.runNowAsync());
        }

        advanceTo(14);

        assertThat(attempts).anyMatch(each -> !each.fails());
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "true, 90", "false, 1"})
    void shutdownBeforeARetryIsRepeatedLikeACrash(boolean repeats, int attemptSeconds) {
        UnaryOperator<ScheduledJob.Builder> options = job ->
                job.retries(3, Duration.ofMinutes(2)).repeatLostRuns(repeats).closeTimeout(LONG_TIMEOUT);
        ScheduledJob first = startJob(EACH_HOUR, Duration.ofSeconds(attemptSeconds), always -> true, options);
        advanceTo(61);
        startJob(EACH_HOUR, BRIEF, never -> false, options);

        first.closeAsync();
        advanceTo(70);

        assertThat(attempts).extracting(Attempt::dueMinute).containsOnly(60L).hasSize(repeats ? 2 : 1);
    }

    /** Starts an instance whose attempts take some time, and fail if they begin at certain minutes. */
    private ScheduledJob startJob(
            Schedule schedule, Duration attempt, DoublePredicate failsAt, UnaryOperator<ScheduledJob.Builder> options) {
        Quorate client = open("instance", Duration.ofMinutes(1));
        ScheduledJob job = options.apply(ScheduledJob.builder(NAME, schedule))
                .clock(this::now)
                .asyncTask(run -> {
                    double minute = Duration.between(NOON, now()).toMillis() / 60_000.0;
                    boolean fails = failsAt.test(minute);
                    attempts.add(new Attempt(Duration.between(NOON, run.dueAt()).toMinutes(), minute, fails));
                    CompletableFuture<Boolean> end = new CompletableFuture<>();
                    client.context()
                            .schedule(
                                    attempt,
                                    fails
                                            ? () -> end.completeExceptionally(new IOException("down"))
                                            : () -> end.complete(true));
                    return end;
                })
                .build(client);
        job.start();
        return job;
    }

    private void advanceTo(int minute) {
        fixture().virtualTime().orElseThrow().advance(Duration.between(now(), minute(minute)));
    }

    private Instant now() {
        return NOON.plusNanos(nanos() - noonNanos);
    }

    private long nanos() {
        return fixture().virtualTime().orElseThrow().ticker().nanos();
    }
}
