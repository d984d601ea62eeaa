package io.quorate.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationsTest {

    @ParameterizedTest
    @CsvSource({
        "PT0S, 0 s",
        "PT0.0009S, 0.9 ms",
        "PT0.25S, 250 ms",
        "PT1.5S, 1.5 s",
        "PT-10S, -10 s",
        "PT5M, 5 min",
        "PT90M, 1 h 30 min",
        "PT24H0.001S, 1 day 0.001 s",
        "P7D, 7 days",
        "PT2562047788015215H, 106751991167300 days"
    })
    void formatsAsPeopleWrite(Duration duration, String text) {
        assertThat(Durations.format(duration)).isEqualTo(text);
    }
}
