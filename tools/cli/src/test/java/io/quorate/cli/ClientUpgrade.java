package io.quorate.cli;

import static io.quorate.cli.OldInstance.LIMIT;
import static io.quorate.cli.OldInstance.until;
import static io.quorate.cli.OldProcess.NAME;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.Contender;
import io.quorate.lease.LockLease;
import io.quorate.support.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.curator.test.TestingServer;

/**
 * Runs a client of this version beside an {@link OldProcess} of an earlier one, on PostgreSQL and on ZooKeeper.
 *
 * <p>{@code .ci/upgrade} passes the class path of the earlier version, and a directory for temporary files.
 */
final class ClientUpgrade {

    private final String oldClassPath;
    private final Path scratch;

    private ClientUpgrade(String oldClassPath, Path scratch) {
        this.oldClassPath = oldClassPath;
        this.scratch = scratch;
    }

    public static void main(String[] arguments) throws Exception {
        // ZooKeeper's server installs a default handler that only logs, and logging is off.
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> failure.printStackTrace());
        ClientUpgrade upgrade = new ClientUpgrade(arguments[0], Path.of(arguments[1]));
        try (PostgresServer server = PostgresServer.start()) {
            upgrade.run("PostgreSQL", server.uri());
        }
        try (TestingServer server = new TestingServer()) {
            upgrade.run("ZooKeeper", "zookeeper://" + server.getConnectString() + "/shop");
        }
    }

    private void run(String backend, String uri) throws Exception {
        System.out.println(backend + ": upgrading a client");
        try (OldClient old = new OldClient(uri)) {
            assertThat(old.ask("fill")).isEqualTo("filled");
            Tokens first = Tokens.parse(old.ask("acquire"));

            // On PostgreSQL, this upgrades the schema.
            try (Quorate client = Quorate.open(uri)) {
                NewInstance instance = new NewInstance(client);
                instance.runBesideOldInstance();
                assertThat(client.lock(NAME).tryAcquire())
                        .as("a lock that the old client holds")
                        .isEmpty();
                assertThat(client.watchLeader(NAME).await(LIMIT).map(Contender::token))
                        .as("the token of the old leader")
                        .contains(first.leader());
                assertThat(old.ask("work")).isEqualTo("worked");

                Tokens second = takeAndReturn(client, old).requireAbove(first);
                Tokens third = Tokens.parse(old.answer()).requireAbove(second);
                assertThat(old.ask("release")).isEqualTo("released");
                old.stop();
                instance.takeOver();

                Tokens fourth = restartOldClient(uri).requireAbove(third);
                System.out.printf(
                        "%s: passed, old %s, new %s, old %s, restarted %s%n", backend, first, second, third, fourth);
            }
        }
    }

    /** Takes both leases from the old client and returns them. The next holder of the lock is already waiting. */
    private static Tokens takeAndReturn(Quorate client, OldClient old) throws Exception {
        CompletableFuture<LockLease> waiting = client.lock(NAME).acquireAsync();
        awaitWaiter(client);
        try (LeaderLatch latch = client.leaderLatch(NAME)) {
            latch.start();
            assertThat(old.ask("release")).isEqualTo("released");
            try (LockLease lock = waiting.get(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                Tokens tokens = new Tokens(lock.token(), latch.await(LIMIT).token());
                old.send("acquire");
                awaitWaiter(client);
                return tokens;
            }
        }
    }

    private static void awaitWaiter(Quorate client) {
        until(() -> client.lock(NAME).view().waiters().size() == 1);
    }

    private Tokens restartOldClient(String uri) throws Exception {
        try (OldClient old = new OldClient(uri)) {
            assertThat(old.ask("sold"))
                    .as("a counter that the new client has raised")
                    .isEqualTo("43");
            Tokens tokens = Tokens.parse(old.ask("acquire"));
            assertThat(old.ask("release")).isEqualTo("released");
            old.stop();
            return tokens;
        }
    }

    /** The fencing tokens of one holder. */
    private record Tokens(long lock, long leader) {

        static Tokens parse(String answer) {
            String[] words = answer.split(" ", -1);
            return new Tokens(Long.parseLong(words[0]), Long.parseLong(words[1]));
        }

        Tokens requireAbove(Tokens previous) {
            assertThat(lock).as("the token of the lock").isGreaterThan(previous.lock);
            assertThat(leader).as("the token of the leader").isGreaterThan(previous.leader);
            return this;
        }

        @Override
        public String toString() {
            return lock + "/" + leader;
        }
    }

    /** Controls an {@link OldProcess}, which has only the earlier version on its class path. */
    private final class OldClient implements AutoCloseable {

        /** Longer than the waits of the process, so that it can report its own failure first. */
        private static final long ANSWER_SECONDS = 4 * LIMIT.toSeconds();

        private final Process process;

        OldClient(String uri) throws IOException {
            process = new ProcessBuilder(
                            Commands.java().get(0),
                            "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                            "-cp",
                            oldClassPath,
                            OldProcess.class.getName(),
                            uri,
                            Files.createTempDirectory(scratch, "old").toString())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        }

        String ask(String command) throws Exception {
            send(command);
            return answer();
        }

        void send(String command) throws IOException {
            process.outputWriter(UTF_8).append(command).append('\n').flush();
        }

        String answer() throws Exception {
            FutureTask<String> line = new FutureTask<>(process.inputReader(UTF_8)::readLine);
            new Thread(line, "answer of the old client").start();
            String answer = line.get(ANSWER_SECONDS, TimeUnit.SECONDS);
            assertThat(answer)
                    .withFailMessage("the old client failed: see its error above")
                    .isNotNull();
            return answer;
        }

        /** Lets the process close its session and exit. */
        void stop() throws Exception {
            process.getOutputStream().close();
            assertThat(process.onExit().get(ANSWER_SECONDS, TimeUnit.SECONDS).exitValue())
                    .as("the exit status of the old client")
                    .isZero();
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }
}
