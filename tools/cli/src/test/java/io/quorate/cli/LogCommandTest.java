package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.cli.output.ExitStatus;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.support.Gate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code quorate log} on the files of a real member. The engine's {@code LogToolTest} covers the details. */
@Gate
final class LogCommandTest {
    private static final String MARK = "Z".repeat(4_000);

    @TempDir
    private Path parent;

    private String output = "";

    private int run(String... args) {
        Commands.Result result = Commands.run(
                Quorate.Builder::open,
                Stream.concat(Stream.of("log"), Stream.of(args)).toArray());
        output = result.printed();
        return result.status();
    }

    @Test
    void usageNamesTheVerbsAndExitStates() {
        for (String[] wrong : new String[][] {{"check"}, {"repair", "x"}, {"check", "x", "y"}, {}}) {
            assertThat(run(wrong)).as(output).isEqualTo(ExitStatus.FAILED);
            assertThat(output).contains("--help");
        }
        assertThat(output).contains("check", "dump", "salvage", "Exit status");
        assertThat(run("check", parent.resolve("absent").toString())).isEqualTo(ExitStatus.FAILED);
        assertThat(output).contains("absent does not exist");
        assertThat(run("check", parent.toString(), "--json")).isEqualTo(ExitStatus.FAILED);
        assertThat(output).contains("leave out --json");
    }

    @Test
    void directoryOfAnotherProcessIsRefused() throws Exception {
        try (EmbeddedEnsemble running = EmbeddedEnsemble.durable(parent, 1).start()) {
            assertThat(running.leader()).isPresent();
            Process process = startCheck(parent.resolve("member-1"));

            assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("is in use by process " + ProcessHandle.current().pid());
            assertThat(process.waitFor()).isEqualTo(ExitStatus.FAILED);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void unreadableDirectoryIsRefused() throws Exception {
        Path closed = Files.createDirectory(parent.resolve("closed"));
        Files.setPosixFilePermissions(closed, Set.of());

        // Root reads everything, unless it gives up these capabilities.
        Process process = Files.isReadable(closed)
                ? startCheck(closed, "setpriv", "--bounding-set=-dac_override,-dac_read_search")
                : startCheck(closed);

        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("may not read " + closed);
        assertThat(process.waitFor()).isEqualTo(ExitStatus.FAILED);
    }

    private static Process startCheck(Path directory, String... launcher) throws IOException {
        List<String> command = new ArrayList<>(List.of(launcher));
        command.addAll(Commands.java());
        command.addAll(List.of(QuorateCommand.class.getName(), "log", "check", directory.toString()));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    @Test
    void salvagedMemberStartsWithTheKeptDataAndReportsIt() throws Exception {
        Path directory = parent.resolve("ensemble");
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.durable(directory, 1).start();
                Quorate client = Quorate.open(ensemble.backend())) {
            create(client, "/kept", "1");
            create(client, "/marked", MARK);
        }
        Path member = directory.resolve("member-1");
        assertThat(run("check", member.toString())).as(output).isZero();
        assertThat(run("dump", member.toString())).as(output).isZero();
        assertThat(output).contains("opened this session", "created /kept").doesNotContain(MARK);
        flipInMark(member.resolve("seg-0000000000000001"));
        assertThat(run("check", member.toString())).as(output).isEqualTo(1);
        assertThat(run("check", directory.toString())).as(output).isEqualTo(1);
        assertThat(output.lines()).last().asString().startsWith("DAMAGED");
        assertThat(run("salvage", member.toString())).as(output).isZero();

        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.durable(directory, 1).start();
                Quorate client = Quorate.open(ensemble.backend())) {
            assertThat(client.get(Key.of("/kept"))).isPresent();
            assertThat(client.get(Key.of("/marked"))).as("after the damage").isEmpty();
            // The member publishes its status a moment later.
            await().untilAsserted(() -> assertThat(ensemble.status().get(0).alert())
                    .hasValueSatisfying(alert -> assertThat(alert).contains("salvaged")));
            create(client, "/marked", "2");
        }
    }

    private static void create(Quorate client, String key, String value) throws InterruptedException {
        client.commit(Commit.builder().create(Key.of(key), Bytes.utf8(value)).build());
    }

    private static void flipInMark(Path segment) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        int mark = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(MARK);
        assertThat(mark).as("place of the marked value").isPositive();
        bytes[mark + 2_000] ^= 1;
        Files.write(segment, bytes);
    }
}
