package io.quorate.job.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.job.ScheduledJob.MissedRuns;
import io.quorate.recipe.ModelClients;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How late the runs of a job are if a clock is behind or the backend is slow, in virtual time. */
final class JobDelayTest extends ModelClients {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final List<Instant> dueTimes = new ArrayList<>();
    private final List<Duration> delays = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {6, 60, 1_440})
    void clockThatIsFarBehindCostsNoRun(int minutesBehind) {
        start(MINUTE, MissedRuns.LATEST, Duration.ZERO);
        start(MINUTE, MissedRuns.LATEST, Duration.ofMinutes(minutesBehind));
        start(MINUTE, MissedRuns.LATEST, Duration.ZERO);

        time().advance(Duration.ofHours(1).plus(SECOND));

        assertThat(dueTimes).isEqualTo(firstDueTimes(60, MINUTE));
        assertThat(delays).allMatch(delay -> delay.compareTo(SECOND) < 0);
    }

    @ParameterizedTest
    @CsvSource({"LATEST, 1", "LATEST, 3", "SKIP, 3"})
    void slowBackendBuildsNoBacklog(MissedRuns policy, int instances) {
        runThroughASlowMinute(policy, instances);

        assertThat(delays).allMatch(delay -> delay.toSeconds() < 5);
        assertThat(dueTimes)
                .doesNotHaveDuplicates()
                .containsAll(firstDueTimes(80, SECOND).subList(68, 80));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void allRunsEachDueTimeOfASlowBackend(int instances) {
        runThroughASlowMinute(MissedRuns.ALL, instances);

        assertThat(dueTimes).isEqualTo(firstDueTimes(80, SECOND));
    }

    @ParameterizedTest
    @CsvSource({"1, 7, 20", "1, 30, 3", "2, 60, 100", "60, 240, 100"})
    void clockWithinTheToleranceCostsNoRun(int intervalSeconds, int secondsBehind, int commitMillis) {
        Duration interval = Duration.ofSeconds(intervalSeconds);
        delayCommits(Duration.ofMillis(commitMillis));
        start(interval, MissedRuns.LATEST, Duration.ZERO);
        start(interval, MissedRuns.LATEST, Duration.ofSeconds(secondsBehind));
        start(interval, MissedRuns.LATEST, Duration.ZERO);

        time().advance(interval.multipliedBy(101).plusSeconds(secondsBehind + 10L));

        assertThat(dueTimes).doesNotHaveDuplicates().containsAll(firstDueTimes(100, interval));
    }

    private void runThroughASlowMinute(MissedRuns policy, int instances) {
        for (int i = 0; i < instances; i++) {
            start(SECOND, policy, Duration.ZERO);
        }
        time().advance(Duration.ofSeconds(5));
        delayCommits(Duration.ofMillis(1_500));
        time().advance(MINUTE);
        altered.clear();
        time().advance(Duration.ofMillis(15_500));
    }

    private void delayCommits(Duration delay) {
        altered.put(
                "commit",
                call -> () -> CompletableFuture.supplyAsync(
                                () -> (CompletableFuture<?>) call.get(), send -> time().after(delay, send))
                        .thenCompose(reply -> reply.thenApply(Function.<Object>identity())));
    }

    private void start(Duration interval, MissedRuns policy, Duration behind) {
        ScheduledJob.builder(JobContract.NAME, Schedule.every(interval))
                .clock(() -> now().minus(behind))
                .missedRuns(policy)
                .asyncTask(run -> {
                    dueTimes.add(run.dueAt());
                    delays.add(Duration.between(run.dueAt(), now()));
                    return CompletableFuture.completedFuture(true);
                })
                .build(openAltered())
                .start();
        settle();
    }

    private static List<Instant> firstDueTimes(int count, Duration interval) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> JobContract.NOON.plus(interval.multipliedBy(number)))
                .toList();
    }

    private Instant now() {
        return JobContract.NOON.plusNanos(time().ticker().nanos());
    }
}
