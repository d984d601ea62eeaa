package io.quorate.inspector;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the rules for values that the instances read as plain ones. */
final class ValueMaskTest {

    private static Optional<String> reason(String key, Bytes value) {
        return new ValueMask(Set.of(key), "not plain").reasonToHide(key, value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"db/Password", "DB_PASS", "clientSecret", "tokens/0", "credentials", "api-key", "apiKey"})
    void keyWithTheNameOfACredentialIsHidden(String key) {
        assertThat(reason(key, Bytes.utf8("x"))).isPresent();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "postgres://app:p/w@db/shop",
                "redis://:pw@cache",
                "jdbc:postgresql://db/shop?password=pw",
                "jdbc:oracle:thin:app/pw@db",
                "{\"apiKey\" : \"pw\"}",
                "db:\n  password: pw",
                "<secret>pw</secret>",
                "-----BEGIN PRIVATE KEY-----"
            })
    void valueWithACredentialIsHidden(String value) {
        assertThat(reason("a", Bytes.utf8(value))).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "https://example.com:8443/a?b=c", "ops@example.com", "Forgot your password?"})
    void ordinaryValueIsShown(String value) {
        assertThat(reason("bypass", Bytes.utf8(value))).isEmpty();
    }

    @Test
    void binaryOrLargeValueIsHidden() {
        assertThat(reason("a", Bytes.of(new byte[] {-1}))).isPresent();
        assertThat(reason("a", Bytes.utf8("x".repeat(ValueMask.MAX_VALUE_BYTES + 1))))
                .isPresent();
    }
}
