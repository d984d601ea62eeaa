package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.breaker.CircuitBreaker.ManualOverride;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;

/** An override with invalid values is refused. */
final class ManualOverrideTest {

    private static final Duration HOUR = Duration.ofHours(1);

    @Test
    void blankReasonIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ManualOverride.forcedOpen("   ", HOUR))
                .withMessageContaining("must not be blank");
    }

    @Test
    void reasonThatDoesNotFitOnALineIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ManualOverride.disabled("x".repeat(257), HOUR))
                .withMessage("the reason must have at most 256 characters, but has 257");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ManualOverride.disabled("a\nstate=OPEN", HOUR))
                .withMessageContaining("control or invisible characters");
    }

    @Test
    void timeToLiveOutOfItsRangeIsRefusedWithTheRange() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ManualOverride.metricsOnly("why", Duration.ofNanos(999_999)))
                .withMessageStartingWith("the time to live must be between 1 ms and 36500 days");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ManualOverride.metricsOnly("why", ChronoUnit.FOREVER.getDuration()))
                .withMessageStartingWith("the time to live must be between 1 ms and 36500 days");
        assertThatCode(() -> ManualOverride.metricsOnly("why", Duration.ofDays(36_500)))
                .doesNotThrowAnyException();
    }
}
