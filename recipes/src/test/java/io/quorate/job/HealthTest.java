package io.quorate.job;

import static io.quorate.job.JobSteps.NEW_JOB;
import static io.quorate.job.JobSteps.at;
import static io.quorate.job.JobSteps.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.job.JobSnapshot.Outcome;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HealthTest {

    private final Health health = new Health();
    private JobRecord record = NEW_JOB;
    private int token;

    private void addRun(Outcome outcome) {
        token++;
        record = record.withRun(run(at(token, 0), outcome, token));
    }

    private void failHere() {
        addRun(Outcome.FAILED);
        health.failed(token, new IllegalStateException("the database is down"));
    }

    /** Fails once, and counts the runs that the instance then leaves to the others. */
    private int runsYielded(Outcome elsewhere) {
        failHere();
        int yielded = 0;
        while (yielded < 100 && health.shouldYield(record, 0)) {
            addRun(elsewhere);
            yielded++;
        }
        return yielded;
    }

    @Test
    void failingInstanceTriesAgainAfterGrowingPauses() {
        assertThat(IntStream.range(0, 4).map(failure -> runsYielded(Outcome.SUCCEEDED)))
                .containsExactly(4, 16, 64, 64);
    }

    @Test
    void instanceStopsYieldingIfTheOthersFailToo() {
        assertThat(runsYielded(Outcome.FAILED)).isOne();
    }

    @ParameterizedTest
    @CsvSource({"59, false", "60, true"})
    void instanceKeepsATermThatReturnsWithinAMinute(int seconds, boolean yields) {
        failHere();
        assertThat(health.shouldYield(record, 0)).isTrue();

        assertThat(health.shouldYield(record, Duration.ofSeconds(seconds).toNanos()))
                .isEqualTo(yields);
    }
}
