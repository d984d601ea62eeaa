package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.BackendUnavailableException;
import io.quorate.BackendUnavailableException.Reason;
import io.quorate.cli.output.ExitStatus;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.spi.Backend;
import io.quorate.testing.AlteredBackend;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RefusedWatchTest {

    @ParameterizedTest
    @ValueSource(strings = {"task list", "task show mistyped", "job list", "breaker list", "config list"})
    void commandReportsTheRefusalInsteadOfATimeout(String command) throws Exception {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start()) {
            Backend refusing = AlteredBackend.intercepting(ensemble.backend(), (target, method, arguments, call) -> {
                if (method.equals("watch")) {
                    throw new BackendUnavailableException(Reason.OVERLOADED, "the data is too large", null);
                }
                return call.get();
            });

            Commands.Result result = Commands.run((builder, uri) -> builder.open(refusing), (Object[])
                    (command + " --uri embedded: --allow-empty-namespace").split(" "));

            assertThat(result.err()).contains("the data is too large").doesNotContain("waiting for");
            assertThat(result.status()).isEqualTo(ExitStatus.FAILED);
        }
    }
}
