package io.quorate.breaker;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.breaker.Trial.Verdict;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A trial of at most five probes, with thresholds of 50 % and a timeout of 3 seconds. */
final class TrialTest {

    private static final int SIZE = 5;
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final CircuitBreakerOptions OPTIONS = CircuitBreakerOptions.builder()
            .slowCallDurationThreshold(Duration.ofMinutes(1))
            .build();

    private final Trial trial = new Trial();

    /** A probe is good, has failed or is slow. */
    @ParameterizedTest
    @CsvSource({
        "f, FAILED, FAILED",
        "s, FAILED, FAILED",
        "g, PENDING, PASSED",
        "gf, PENDING, FAILED",
        "gfg, PENDING, PASSED",
        "gfff, FAILED, FAILED",
        "gffgg, PASSED, PASSED",
        "gffss, PASSED, PASSED"
    })
    void ratesDecideAtTheLatestAfterASecond(String answers, Verdict atOnce, Verdict afterASecond) {
        answers.chars().forEach(answer -> take().end(answer == 'f', answer == 's', 0));

        assertThat(trial.verdict(SIZE, SECOND - 1, OPTIONS)).isEqualTo(atOnce);
        assertThat(trial.verdict(SIZE, SECOND, OPTIONS)).isEqualTo(afterASecond);
    }

    @Test
    void furtherProbesFollowOnlyAfterASuccess() {
        take().release();
        Trial.Probe first = take();
        assertThat(trial.take(SIZE, 0, OPTIONS)).isNull();

        first.end(false, false, 0);

        for (int i = 1; i < SIZE; i++) {
            take();
        }
        assertThat(trial.take(SIZE, 0, OPTIONS)).isNull();
        assertThat(trial.verdict(SIZE, 2 * SECOND, OPTIONS)).isEqualTo(Verdict.PENDING);
        assertThat(trial.verdict(SIZE, 3 * SECOND, OPTIONS)).isEqualTo(Verdict.FAILED);
    }

    @ParameterizedTest
    @CsvSource({"false, false, true", "true, false, false", "false, true, false"})
    void onlyAGoodAnswerCountsAfterTheTimeout(boolean hasFailed, boolean isSlow, boolean counts) {
        Trial.Probe probe = take();
        assertThat(trial.verdict(SIZE, 3 * SECOND, OPTIONS)).isEqualTo(Verdict.FAILED);

        assertThat(probe.end(hasFailed, isSlow, 12 * SECOND)).isEqualTo(counts);
    }

    @Test
    void probesEndASecondAfterTheFirstSuccess() {
        assertThat(trial.hasBegun()).isFalse();
        Trial.Probe first = take();
        assertThat(trial.hasBegun()).isTrue();
        assertThat(trial.dueNanos()).isEqualTo(3 * SECOND);

        first.end(false, false, 0);
        take().end(false, false, SECOND / 2);

        assertThat(trial.hasBegun()).isTrue();
        assertThat(trial.dueNanos()).isEqualTo(SECOND);
        assertThat(trial.take(SIZE, SECOND, OPTIONS)).isNull();
    }

    private Trial.Probe take() {
        return requireNonNull(trial.take(SIZE, 0, OPTIONS));
    }
}
