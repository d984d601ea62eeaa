package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Full;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PgBouncer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** A read or a watch that does not fit into the heap fails, and its client keeps working. */
@Gate
final class LargeRepliesTest extends ServerTest {

    @Test
    void dataLargerThanTheHeapNeverReachesTheClient(@TempDir Path folder) throws Exception {
        assertSucceeds(folder, server.port(), "empty", "-XX:+ExitOnOutOfMemoryError");
    }

    @Test
    @Full
    @EnabledIf("io.quorate.support.postgres.PgBouncer#isInstalled")
    void limitAlsoAppliesBehindAPooler(@TempDir Path folder) throws Exception {
        assertSucceeds(folder, own(new PgBouncer(server)).port(), "empty", "-XX:+ExitOnOutOfMemoryError");
    }

    @Test
    void readThatOverflowsAFullHeapFailsAlone(@TempDir Path folder) throws Exception {
        assertSucceeds(folder, server.port(), "full", "-XX:-ExitOnOutOfMemoryError");
    }

    private void assertSucceeds(Path folder, int port, String heap, String option) throws Exception {
        Path output = folder.resolve("output");
        Process program = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:+UseG1GC",
                        "-XX:TieredStopAtLevel=1",
                        option,
                        "-cp",
                        System.getProperty("java.class.path"),
                        SmallHeapClient.class.getName(),
                        String.valueOf(port),
                        heap)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        own(program::destroyForcibly);

        boolean hasEnded = program.waitFor(2 * LIMIT.toSeconds(), TimeUnit.SECONDS);

        assertThat(hasEnded && program.exitValue() == 0)
                .withFailMessage("The program has failed:%n%s", Files.readString(output))
                .isTrue();
    }
}
