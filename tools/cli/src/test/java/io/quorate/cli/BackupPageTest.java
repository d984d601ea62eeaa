package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the first commands of the page "Backups and moves". */
final class BackupPageTest {

    @AutoClose
    private final TestBackends backends = new TestBackends();

    @Test
    void firstExampleCopiesTheDataToAnotherBackend(@TempDir Path directory) throws Exception {
        String source = backends.create(TestBackends.Kind.EMBEDDED);
        String target = backends.create(TestBackends.Kind.EMBEDDED);
        Map<String, String> places = Map.of(
                "zookeeper://localhost:2181",
                source,
                "postgresql://app@db.example/shop",
                target,
                "shop.backup",
                directory.resolve("shop.backup").toString());
        try (Quorate quorate = Quorate.open(source + "/shop")) {
            quorate.atomicLong("sold").addAndGet(42);
        }

        String block = Files.readString(Path.of("../../docs/guide/backup.md")).split("```(sh)?\n", -1)[1];
        for (String command : block.lines().toList()) {
            // The only addition shortens the wait for old leases.
            String line = command.replace(" restore ", " restore --longest-session-timeout 1s ");
            TestBackends.run(
                    0,
                    Stream.of(line.split(" ", -1))
                            .skip(1)
                            .map(word -> places.getOrDefault(word, word))
                            .toArray());
        }

        try (Quorate quorate = Quorate.open(target + "/shop")) {
            assertThat(quorate.atomicLong("sold").get()).isEqualTo(42);
        }
    }
}
