package io.quorate.job;

import static io.quorate.job.JobSteps.EACH_MINUTE;
import static io.quorate.job.JobSteps.NOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.job.JobSnapshot.Pause;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The documented limits of a job's settings are inclusive. */
final class JobLimitsTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final ScheduledJob.Builder builder = ScheduledJob.builder("report", EACH_MINUTE);

    @Test
    void settingsAtTheirLimitsAreAccepted() {
        assertThatCode(() -> builder.tolerance(Duration.ofDays(1_000))
                        .retries(0, SECOND)
                        .retries(20, SECOND))
                .doesNotThrowAnyException();
        assertThat(new Pause("x".repeat(256), "ana", NOON).reason()).hasSize(256);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 21})
    void retriesBeyondTheirLimitsAreRefused(int count) {
        assertThatThrownBy(() -> builder.retries(count, SECOND)).hasMessageContaining("must be 0 to 20");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT1S", "PT1.001S", "P36500D"})
    void intervalWithinItsLimitsIsAccepted(Duration interval) {
        assertThat(Schedule.every(interval).next(Instant.EPOCH)).contains(Instant.EPOCH.plus(interval));
    }
}
