package io.quorate.cli.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Gate;
import java.io.BufferedReader;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Sends a real signal to a JVM of its own. */
@Timeout(60)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no SIGTERM")
@Gate
final class SignalsTest {

    /** Receives signals for a moment, and then waits for its end. */
    static final class Program {

        private Program() {}

        public static void main(String[] arguments) throws InterruptedException {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.println("hook")));
            new Signals().close();
            System.out.println("closed");
            new CountDownLatch(1).await();
        }
    }

    @Test
    void signalAfterCloseRunsTheShutdownHooks() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process =
                new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), Program.class.getName()).start();
        try (BufferedReader output = process.inputReader(UTF_8)) {
            assertThat(output.readLine()).isEqualTo("closed");

            // Process.destroy would also close the streams.
            process.toHandle().destroy();

            assertThat(output.readLine()).isEqualTo("hook");
        } finally {
            process.destroyForcibly();
        }
    }
}
