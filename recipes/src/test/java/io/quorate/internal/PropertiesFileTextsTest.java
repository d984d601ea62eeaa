package io.quorate.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.io.StringReader;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values of several lines resemble Windows paths, but are correct. */
class PropertiesFileTextsTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a=-----BEGIN PUBLIC KEY-----\\n\\\nMFkwEwYH\\n\\\nKoZIzj0=\\n\\\n-----END PUBLIC KEY-----\n",
                "a=-----BEGIN PUBLIC KEY-----\\\r\nMFkwEwYH\\\r\nKoZIzj0=\\\r\n-----END PUBLIC KEY-----\r\n",
                "a=retries=3\\n\\\ntimeout=5\n",
                "a=Direcci\u00f3n:\\nCalle Mayor\n",
                "a=Gr\u00f6\u00dfe:\\t12\n",
                "a=Dear %s:\\nWelcome\n"
            })
    void readsACorrectTextAsPropertiesDoes(String file) throws IOException {
        Properties expected = new Properties();
        expected.load(new StringReader(file));

        assertThat(PropertiesFile.read(file.getBytes(UTF_8)).values())
                .isEqualTo(Map.of("a", expected.getProperty("a", "")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a=C:\\temp\n", "a=C:\\new\n", "a=data\\\nb=1\n", "a=bin\\\nb=\\\\\\\\host\n"})
    void refusesAPathWithASingleBackslash(String file) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PropertiesFile.read(file.getBytes(UTF_8)).values())
                .withMessageContaining("single backslash");
    }
}
