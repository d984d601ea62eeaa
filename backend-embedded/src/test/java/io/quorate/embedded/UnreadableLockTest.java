package io.quorate.embedded;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.support.Gate;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imitates Windows, which forbids reading a file that another process has locked. */
@Gate
final class UnreadableLockTest {

    @Test
    void directoryIsInUseIfTheHoldersIdIsUnreadable(@TempDir Path directory) throws IOException {
        // Reading a directory fails, too.
        Files.createDirectory(directory.resolve("lock"));
        Process holder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Holder.class.getName(),
                        directory.resolve("lock-jvm").toString())
                .start();
        try (EmbeddedEnsemble second = EmbeddedEnsemble.durable(directory, 1)) {
            assertThat(holder.inputReader(US_ASCII).lines().anyMatch("true"::equals))
                    .isTrue();

            assertThatThrownBy(second::start)
                    .hasMessageContaining("stop that process")
                    .isInstanceOfSatisfying(
                            DataDirectoryException.class,
                            e -> assertThat(e.reason()).isEqualTo(DataDirectoryException.Reason.IN_USE));
        } finally {
            holder.destroyForcibly().onExit().join();
        }
    }

    /** Locks a file until its input ends. */
    static final class Holder {
        private Holder() {}

        public static void main(String[] args) throws IOException {
            try (FileChannel file =
                    FileChannel.open(Path.of(args[0]), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                System.out.println(file.lock().isValid());
                System.exit(System.in.read());
            }
        }
    }
}
