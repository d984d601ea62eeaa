package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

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
            ab-ab-                 | ab-ab-ab-                   | ***
            """)
    void valuesAreMaskedAsWholeWords(String value, String reason, String shown) {
        assertThat(Redaction.apply(List.of(reason), ConfigEntries.ofText(Map.of("key", value))))
                .containsExactly(shown);
    }
}
