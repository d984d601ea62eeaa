package io.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.support.Full;
import io.quorate.support.Gate;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Sends USR1 and USR2 to {@code quorate lead} and {@code lock}, whose command prints each signal that it gets. */
@Gate
@EnabledOnOs(OS.LINUX)
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class UserSignalsTest {

    private static final String SERVICE = """
            for name in USR1 USR2; do trap "echo $name" $name; done
            trap 'echo TERM; exit 5' TERM
            echo ready
            while :; do sleep 0.02; done
            """;

    @TempDir
    private Path directory;

    @SuppressWarnings("NullAway.Init")
    private Process quorate;

    @SuppressWarnings("NullAway.Init")
    private BufferedReader output;

    @AfterEach
    void stop() {
        // The watchdog then kills the command.
        quorate.destroyForcibly().onExit().join();
    }

    private void start(String subcommand, String script, String envOption) throws IOException {
        List<String> words = new ArrayList<>(List.of("setsid", "env", "--default-signal", envOption));
        words.addAll(Commands.java());
        words.addAll(List.of(QuorateCommand.class.getName(), "--uri=embedded:" + directory.resolve("data")));
        words.addAll(List.of(subcommand, "service", "--", "sh", "-c", script, SERVICE));
        quorate = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectError(script.equals(SERVICE) ? Redirect.DISCARD : Redirect.PIPE)
                .start();
        output = quorate.inputReader(UTF_8);
        assertThat(output.lines().filter("ready"::equals).findFirst()).isPresent();
    }

    /** Sends a signal to a process, or to its group if the id is negative. */
    private static void send(String signal, long id) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -s " + signal + " -- " + id)
                        .start()
                        .waitFor())
                .isZero();
    }

    private void assertArrives(String signal, long id) throws IOException, InterruptedException {
        send(signal, id);
        assertThat(output.readLine()).isEqualTo(signal);
    }

    private List<ProcessHandle> witnesses() {
        return quorate.children()
                .filter(child -> child.info().command().orElse("").endsWith("/cat"))
                .toList();
    }

    @Test
    void commandGetsEachSignalOnce() throws Exception {
        start("lead", SERVICE, "--");

        for (String signal : List.of("USR1", "USR2")) {
            assertArrives(signal, quorate.pid());
            List<ProcessHandle> before = witnesses();
            assertArrives(signal, -quorate.pid());
            // A signal to the group ends the witness, and only its successor recognizes the next one.
            await().atMost(OldInstance.LIMIT).until(() -> !before.containsAll(witnesses()));
        }

        assertArrives("TERM", quorate.pid());
        assertThat(quorate.waitFor()).isEqualTo(5);
    }

    @Test
    @Full
    void daemonOfAnEndedCommandGetsTheSignal() throws Exception {
        start("lock", "sh -c \"$0\" &", "--");
        assertThat(quorate.errorReader(UTF_8)
                        .lines()
                        .filter(line -> line.contains("background processes"))
                        .findFirst())
                .isPresent();

        assertArrives("USR1", quorate.pid());
        assertArrives("USR2", quorate.pid());
        assertArrives("TERM", quorate.pid());
    }

    @Test
    @Full
    void ignoredSignalStaysIgnored() throws Exception {
        start("lock", SERVICE, "--ignore-signal=USR1");

        send("USR1", quorate.pid());

        assertArrives("USR2", quorate.pid());
    }

    /** The recorder samples a thread by sending USR2 to it, up to 50 times a second. */
    @Test
    @Full
    void signalsOfTheFlightRecorderAreNotPassedOn() throws Exception {
        start("lock", SERVICE, "JDK_JAVA_OPTIONS=-XX:StartFlightRecording");

        for (int i = 0; i < 3; i++) {
            assertArrives("USR1", quorate.pid());
        }
    }
}
