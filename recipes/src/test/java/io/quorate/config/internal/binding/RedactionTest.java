package io.quorate.config.internal.binding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.InvalidConfigException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A reason for a rejection shows no value of the configuration, and stays readable. */
final class RedactionTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            tiger                  | tiger                       | ***
            tiger                  | tiger is no tiger, not yet  | *** is no ***, not yet
            tiger                  | no tigers, no papertiger    | no tigers, no papertiger
            lion                   | lion is too short           | lion is too short
            false                  | must not be false           | must not be false
            tiger, zebra, horse    | tiger; zebra; horse         | ***; ***; ***
            password: tiger        | password 'tiger' is weak    | password '***' is weak
            {"password":["tiger"]} | password 'tiger' is weak    | password '***' is weak
            tiger, zebra           | no tiger or zebra           | no *** or ***
            tigerlily              | a tiger…                    | a ***…
            tigerlily              | a tige…                     | a tige…
            tigerlily              | a tiger!                    | a tiger!
            ab-ab-                 | ab-ab-ab-                   | ***
            """)
    void valuesAreMaskedAsWholeWords(String value, String reason, String shown) {
        assertThat(Redaction.apply(List.of(reason), ConfigEntries.ofText(Map.of("key", value))))
                .containsExactly(shown);
    }

    /** An exception cuts a long reason before the values are masked. */
    @ParameterizedTest
    @CsvSource({"0, 900", "3000, 200", "3001, 200", "3002, 200", "3970, 3"})
    void valueAtTheEndOfAnAbbreviatedReasonIsMasked(int position, int lines) {
        String key = "hunter2\n".repeat(lines);
        String start = "x".repeat(position) + " bad key: ";
        CheckedCodec<ConfigEntries> codec = new CheckedCodec<>(ConfigCodec.raw(), List.of(any -> List.of(start + key)));

        assertThatThrownBy(() -> codec.decode(ConfigEntries.ofText(Map.of("key", key))))
                .isInstanceOfSatisfying(
                        InvalidConfigException.class,
                        e -> assertThat(e.problems()).containsExactly(start + "***…"));
    }
}
