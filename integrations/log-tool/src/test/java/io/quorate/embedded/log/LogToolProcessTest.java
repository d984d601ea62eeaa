package io.quorate.embedded.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the command like an operator: in a separate process, without the engine's dependencies. */
class LogToolProcessTest {
    private static final String MARK = "Z".repeat(4_000);

    @TempDir
    private Path parent;

    private String output = "";

    private int run(String... args) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElse("java"));
        command.addAll(List.of(
                "-cp",
                Stream.of(LogTool.class, Disk.class, Key.class)
                        .map(LogToolProcessTest::classesOf)
                        .collect(Collectors.joining(File.pathSeparator)),
                LogTool.class.getName()));
        command.addAll(List.of(args));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return process.waitFor();
    }

    private static String classesOf(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation().getPath();
    }

    @Test
    void commandNeedsNoDependencyOfTheEngine() throws Exception {
        Path directory = parent.resolve("member-1");
        StoppedMember.create(directory);
        MemberStorage running = StoppedMember.open(directory);
        assertThat(run("check", directory.toString())).as(output).isEqualTo(LogTool.UNAVAILABLE);
        assertThat(output)
                .contains("is in use by process " + ProcessHandle.current().pid());
        running.close();

        assertThat(run("check", directory.toString())).as(output).isEqualTo(LogTool.OK);
        assertThat(output).contains("records 1 to 60");
        assertThat(run("dump", directory.toString())).as(output).isEqualTo(LogTool.OK);
        assertThat(run("salvage", directory.toString())).as(output).isEqualTo(LogTool.OK);
        assertThat(output).contains("kept the snapshot at record 20");
        assertThat(run()).isEqualTo(LogTool.USAGE);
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
        assertThat(run("dump", member.toString())).as(output).isEqualTo(LogTool.OK);
        assertThat(output).contains("opened this session", "created /kept").doesNotContain(MARK);
        flipInMark(member.resolve(Names.segment(1)));
        assertThat(run("salvage", member.toString())).as(output).isEqualTo(LogTool.OK);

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
