package io.quorate.spring.internal.annotations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.job.Schedule;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import io.quorate.support.FreePorts;
import io.quorate.support.Full;
import io.quorate.support.NeedsPostgres;
import io.quorate.support.postgres.PostgresServer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The shutdown rows of {@code HoldEndContract}, with real processes. Each gets SIGTERM, and SIGKILL as late as Docker
 * or Kubernetes would send it. Its work must stop for the expected reason, and only then may another client take over.
 */
@Full
@NeedsPostgres
final class SigtermTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int ENDED_BY_SIGTERM = 143;

    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "zookeeper", "member"})
    void workStopsAndHandsOverBeforeSigkill(String scheme, @TempDir Path folder) throws Exception {
        String server = switch (scheme) {
            case "postgresql" -> closedLater(PostgresServer.start()).uri();
            case "zookeeper" ->
                "zookeeper://" + closedLater(new TestingServer()).getConnectString() + "/shop";
            default -> "";
        };
        List<Instance> instances = new ArrayList<>();
        for (SignalledProgram program : SignalledProgram.values()) {
            Path own = Files.createDirectory(folder.resolve(program.name()));
            List<String> uris = server.isEmpty() ? quorumIn(own) : List.of(server, server);
            Backend rival = closedLater(Backends.create(uris.get(1)));
            Instance instance =
                    new Instance(program, uris.get(0), own.resolve("output").toFile());
            instance.compete(closedLater(Quorate.builder().openLazily(rival)));
            instances.add(instance);
        }

        instances.forEach(Instance::terminate);

        Assertions.assertAll(instances.stream().map(instance -> instance::check));
    }

    private <T extends AutoCloseable> T closedLater(T resource) {
        open.push(resource);
        return resource;
    }

    /** Starts one of three members, and returns the URIs of the others. */
    private List<String> quorumIn(Path folder) throws IOException {
        Path key = Files.writeString(folder.resolve("key"), "0123456789abcdef".repeat(4));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        List<Integer> ports = FreePorts.find(3);
        List<String> uris = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            String settings = """
                    cluster = shop
                    member = %d
                    directory = data-%d
                    member.1 = 127.0.0.1:%d
                    member.2 = 127.0.0.1:%d
                    member.3 = 127.0.0.1:%d
                    bootstrap = true
                    key.file = key
                    """.formatted(id, id, ports.get(0), ports.get(1), ports.get(2));
            uris.add("member:" + Files.writeString(folder.resolve(id + ".properties"), settings));
        }
        closedLater(Backends.create(uris.remove(2)));
        return uris;
    }

    /** One process and its rival. */
    private final class Instance {
        private final SignalledProgram program;
        private final File output;
        private final Process process;
        private final CompletableFuture<String> outputAtTakeover = new CompletableFuture<>();

        Instance(SignalledProgram program, String uri, File output) throws IOException {
            this.program = program;
            this.output = output;
            this.process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            SignalledProgram.class.getName(),
                            program.name(),
                            uri)
                    .redirectErrorStream(true)
                    .redirectOutput(output)
                    .start();
            open.push(() -> process.destroyForcibly().waitFor());
        }

        void compete(Quorate rival) {
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(output).content().contains(SignalledProgram.WORKING));
            String name = program.name();
            switch (program) {
                case LEASE_FOR_LIFE -> rival.lock(name).acquireAsync().thenRun(this::takeOver);
                case JOB, JOB_BESIDE_REQUEST ->
                    rival.startJob(name, Schedule.every(Duration.ofSeconds(1)), run -> takeOver());
                default -> rival.startElection(name, term -> takeOver());
            }
        }

        private void takeOver() {
            outputAtTakeover.complete(contentOf(output));
        }

        void terminate() {
            long begun = System.nanoTime();
            outputAtTakeover.thenRun(() -> System.out.println(
                    program + " was taken over after " + (System.nanoTime() - begun) / 1_000_000 + " ms"));
            process.destroy();
            process.onExit()
                    .completeOnTimeout(process, program == SignalledProgram.LEASE_FOR_LIFE ? 10 : 30, TimeUnit.SECONDS)
                    .thenAccept(Process::destroyForcibly);
        }

        void check() throws Exception {
            String seen = outputAtTakeover.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(process.waitFor()).as("the exit status of %s", program).isEqualTo(ENDED_BY_SIGTERM);
            assertThat(seen.lines().filter(line -> line.startsWith("stopped")))
                    .as(program.name())
                    .containsExactly(program.lastLine);
        }
    }
}
