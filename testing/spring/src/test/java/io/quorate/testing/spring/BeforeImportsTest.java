package io.quorate.testing.spring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.core.env.StandardEnvironment;

final class BeforeImportsTest {

    static class Shop {}

    @ParameterizedTest
    @CsvSource({
        "QUORATE_URI, quorate.uri",
        "QUORATE_MEMBER_ADDRESSES, quorate.member.addresses",
        "QUORATE_MEMBER_CONFIG, quorate.member.config"
    })
    void variableNeverConnectsATestToARealBackend(String variable, String property) {
        assertThatThrownBy(() -> start(variable, "production")).hasMessageContaining("Unset the variable");

        start(variable, "production", "--" + property + "=chosen");
        start(variable, "production", "--" + BeforeImports.MARKER + "=true");
        start(variable, "embedded:");
        start(variable, "");
    }

    private static void start(String variable, String value, String... arguments) {
        new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .environment(new StandardEnvironment() {
                    @Override
                    public Map<String, Object> getSystemEnvironment() {
                        return Map.of(variable, value);
                    }
                })
                .run(arguments)
                .close();
    }
}
