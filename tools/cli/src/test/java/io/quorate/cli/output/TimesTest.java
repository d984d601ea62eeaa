package io.quorate.cli.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

final class TimesTest {

    @ParameterizedTest
    @CsvSource({"0, PT0S", "30, PT30S", "500ms, PT0.5S", "7d, P7D", "PT90M, PT90M", "999999999999d, P36500D"})
    void readsTheLibrarysDurationsAndBareSeconds(String text, Duration expected) {
        assertThat(Times.parse(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "soon", "-5s", "PT-5S", "999999999999999999d"})
    void refusesOtherText(String text) {
        assertThatThrownBy(() -> Times.parse(text)).isInstanceOf(TypeConversionException.class);
    }
}
