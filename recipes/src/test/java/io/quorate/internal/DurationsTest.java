package io.quorate.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.time.DateTimeException;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {

    @ParameterizedTest
    @CsvSource({
        "0, PT0S",
        "7ns, PT0.000000007S",
        "7us, PT0.000007S",
        "250ms, PT0.25S",
        "250 MS, PT0.25S",
        "2M, PT2M",
        "7d, P7D",
        "p1dt1s, PT24H1S",
        "0.5s, PT0.5S",
        "' 1m30s ', PT90S",
        "1H2M3.5S, PT1H2M3.5S",
        "-5s, PT-5S"
    })
    void readsTheSpellingsOfMembersAndOfRecords(String text, Duration duration) {
        assertThat(Durations.parse(text)).isEqualTo(duration);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "s", "1.5", "1.5m", "1,500s", "30s1m", "1m30", "1m30ms", "1e9s", "-1h30m"})
    void refusesOtherSpellings(String text) {
        assertThatExceptionOfType(DateTimeException.class).isThrownBy(() -> Durations.parse(text));
    }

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
