package io.quorate.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.cli.output.ExitStatus;
import io.quorate.support.FreePorts;
import io.quorate.support.Gate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Follows the steps of the section "Move to your own quorum", with the commands that the page shows. */
final class MoveToMembersTest {

    @AutoClose
    private final TestBackends backends = new TestBackends();

    @Test
    void moveStartsNoMember(@TempDir Path directory) throws IOException {
        String target = "member:" + TestBackends.memberSettings(directory);

        assertThat(TestBackends.run(ExitStatus.FAILED, "move", "--uri", "embedded:", "--to", target))
                .contains("no member has run on");
        assertThat(directory.resolve("data")).doesNotExist();
    }

    @Test
    @Gate
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "stops the servers with a signal")
    void applicationFindsItsDataOnTheMembers(@TempDir Path directory) throws Exception {
        String source = backends.create(TestBackends.Kind.EMBEDDED) + "/shop";
        long token;
        try (Quorate old = Quorate.open(source)) {
            old.atomicLong("sold").addAndGet(42);
            token = TestBackends.token(old);
        }
        List<Path> files = writeSettings(directory);

        List<Process> servers = new ArrayList<>();
        try {
            for (Path file : files) {
                servers.add(serve(file));
            }
            List<String> printed = new ArrayList<>();
            for (Process server : servers) {
                printed.add(server.inputReader(US_ASCII).readLine());
            }
            assertThat(printed).allSatisfy(line -> assertThat(line).startsWith("clients: zookeeper://"));
            TransferScene.succeeds(command("move")
                            .replace("quorate.properties", files.get(0).toString())
                            .replace("zookeeper://zk-1:2181/shop", source)
                    + " --yes");
            servers.forEach(Process::destroy);
            for (Process server : servers) {
                assertThat(server.waitFor()).isZero();
            }
        } finally {
            servers.forEach(server -> server.destroyForcibly().onExit().join());
        }

        List<Quorate> instances = new ArrayList<>();
        for (Path file : files) {
            Files.writeString(file, Files.readString(file).replace("bootstrap=true\n", ""));
            instances.add(backends.closeLater(Quorate.builder().openLazily("member:" + file)));
        }
        for (Quorate instance : instances) {
            assertThat(instance.atomicLong("sold").get()).isEqualTo(42);
            assertThat(TestBackends.token(instance)).isGreaterThan(token);
        }
    }

    private static List<Path> writeSettings(Path directory) throws IOException {
        Path key = Files.writeString(Files.createTempFile(directory, "key", ""), "5a".repeat(32));
        List<Integer> ports = FreePorts.find(3);
        List<Path> files = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            String settings = """
                    cluster=shop
                    member=%d
                    member.1=127.0.0.1:%d
                    member.2=127.0.0.1:%d
                    member.3=127.0.0.1:%d
                    directory=data-%d
                    bootstrap=true
                    key.file=%s
                    """.formatted(id, ports.get(0), ports.get(1), ports.get(2), id, key.getFileName());
            files.add(Files.writeString(directory.resolve(id + ".properties"), settings));
        }
        return files;
    }

    private static Process serve(Path file) throws IOException {
        List<String> words = new ArrayList<>(Commands.java());
        words.add(QuorateCommand.class.getName());
        for (String word : command("serve").split(" ", -1)) {
            words.add(word.equals("quorate.properties") ? file.toString() : word);
        }
        words.addAll(List.of("--port=0", "--inspector-port=0"));
        return new ProcessBuilder(words)
                .redirectError(Path.of(file + ".log").toFile())
                .start();
    }

    /** Returns the arguments of a command in the section. */
    private static String command(String name) throws IOException {
        String page = Files.readString(Path.of("../../docs/guide/backup.md"));
        return Pattern.compile("`quorate (" + name + " [^`]*)`")
                .matcher(page.substring(page.indexOf("### Move to your own quorum")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
