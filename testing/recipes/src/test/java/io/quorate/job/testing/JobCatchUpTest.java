package io.quorate.job.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.job.ScheduledJob.MissedRuns;
import io.quorate.spi.Session;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.support.Full;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The policy for missed runs holds wherever an outage begins: before a claim, during it, or around the run's end. */
@ParameterizedClass(name = "{0} instances, {1} of {2} s from {3} ms after the due time")
@MethodSource("outages")
@Full
final class JobCatchUpTest extends JobContract {

    private static final Duration RUN_TIME = Duration.ofMillis(100);

    /** The second after noon around which the outage begins. The job is due each second. */
    private static final int FIRST_AFFECTED = 5;

    enum Outage {
        CUT,
        HANG,
        STOPPED_SERVICE
    }

    private final int instanceCount;
    private final Outage outage;
    private final int outageSeconds;
    private final int offsetMillis;
    private long noonNanos;

    JobCatchUpTest(int instanceCount, Outage outage, int outageSeconds, int offsetMillis) {
        this.instanceCount = instanceCount;
        this.outage = outage;
        this.outageSeconds = outageSeconds;
        this.offsetMillis = offsetMillis;
    }

    static List<Arguments> outages() {
        List<Arguments> all = new ArrayList<>();
        for (Outage outage : Outage.values()) {
            for (int seconds : List.of(6, 30)) {
                for (int offset : List.of(-200, 0, 2, 4, 6, 50, 102, 104, 106, 108, 110, 115, 120)) {
                    all.add(Arguments.of(1, outage, seconds, offset));
                    all.add(Arguments.of(2, outage, seconds, offset));
                }
            }
        }
        return all;
    }

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ofMillis(3));
    }

    @Test
    void allRunsEachDueTimeOfTheOutage() {
        assertThat(dueSecondsOfRuns(MissedRuns.ALL))
                .doesNotHaveDuplicates()
                .containsAll(IntStream.rangeClosed(1, lastAffected()).boxed().toList());
    }

    @Test
    void latestDoesNotReplayTheOutage() {
        // An instance may claim one more due time before it notices the outage.
        List<Integer> outdated =
                IntStream.range(FIRST_AFFECTED + 2, lastAffected()).boxed().toList();

        assertThat(dueSecondsOfRuns(MissedRuns.LATEST))
                .doesNotHaveDuplicates()
                .doesNotContainAnyElementsOf(outdated)
                .contains(lastAffected() + 25);
    }

    private int lastAffected() {
        return FIRST_AFFECTED + outageSeconds;
    }

    /** Runs the job through the outage, and for another 25 seconds. */
    private List<Integer> dueSecondsOfRuns(MissedRuns policy) {
        noonNanos = nanos();
        List<Integer> dueSeconds = new ArrayList<>();
        List<Session> sessions = new ArrayList<>();
        for (int i = 0; i < instanceCount; i++) {
            Quorate client = open("a" + i, Duration.ofSeconds(15));
            sessions.add(session(client));
            ScheduledJob.builder(NAME, Schedule.every(Duration.ofSeconds(1)))
                    .clock(this::now)
                    .missedRuns(policy)
                    .asyncTask(run -> {
                        dueSeconds.add((int) Duration.between(NOON, run.dueAt()).toSeconds());
                        CompletableFuture<Boolean> end = new CompletableFuture<>();
                        client.context().schedule(RUN_TIME, () -> end.complete(true));
                        return end;
                    })
                    .build(client)
                    .start();
        }
        advanceTo(FIRST_AFFECTED, offsetMillis);
        switch (outage) {
            case CUT -> sessions.forEach(fixture()::cut);
            case HANG -> sessions.forEach(fixture()::hang);
            case STOPPED_SERVICE -> fixture().stopService();
        }
        advanceTo(lastAffected(), 300);
        if (outage == Outage.STOPPED_SERVICE) {
            fixture().startService();
        } else {
            sessions.forEach(fixture()::restore);
        }
        advanceTo(lastAffected() + 25, 500);
        return dueSeconds;
    }

    private void advanceTo(int second, int millis) {
        Instant target = NOON.plusSeconds(second).plusMillis(millis);
        fixture().virtualTime().orElseThrow().advance(Duration.between(now(), target));
    }

    private Instant now() {
        return NOON.plusNanos(nanos() - noonNanos);
    }

    private long nanos() {
        return fixture().virtualTime().orElseThrow().ticker().nanos();
    }
}
