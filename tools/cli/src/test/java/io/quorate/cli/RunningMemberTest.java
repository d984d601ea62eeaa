package io.quorate.cli;

import static io.quorate.cli.TestBackends.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.Quorate;
import io.quorate.cli.connect.Credentials;
import io.quorate.cli.connect.Invocation;
import io.quorate.cli.output.ExitStatus;
import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.MemberOptions;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.support.FreePorts;
import io.quorate.support.Gate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With a {@code member:} URI, the command connects to the member that runs, and never starts one. */
@Gate
final class RunningMemberTest {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** These need no backend, take the member's settings instead, or run until they are stopped. */
    private static final Set<String> OTHERS =
            Set.of("serve", "recover", "log", "member", "generate-completion", "inspect", "move");

    /** Each command succeeds, in this order. */
    private static final List<String> ROWS = """
            who orders
            tree
            shards
            groups
            services checkout
            members
            lock nightly -- true
            lead nightly -- true
            job list
            job show reports
            job resume imports
            job pause reports --reason test
            job run imports
            breaker list
            breaker show payments
            breaker override payments forced-open --reason test
            breaker clear payments
            semaphore list
            semaphore override exports 3 --reason test
            semaphore clear exports
            task list
            task show invoices
            task retry invoices TASK
            config list
            config get limits
            config history limits
            config diff limits 1
            config status limits
            config promote prices 3
            config publish prices a=4 --canary shop-1
            config withdraw prices
            config export limits DIR/limits.properties
            config publish limits a=3
            config apply limits DIR/limits.properties
            config rollback limits 1 --reason test
            config delete limits --force --save-in DIR
            evict orders --token TOKEN
            audit
            backup DIR/shop.backup
            session list
            session end SESSION
            restore DIR/shop.backup --replace --yes --longest-session-timeout 1s
            """.lines().toList();

    @AutoClose
    private final TestBackends backends = new TestBackends();

    private final Path directory;
    private final Path settings;
    private final Path data;
    private final String uri;

    RunningMemberTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.settings = TestBackends.memberSettings(directory);
        this.data = directory.resolve("data");
        this.uri = "member:" + settings;
    }

    private EnsembleMember start() throws IOException, InterruptedException {
        EnsembleMember member = backends.closeLater(
                EnsembleMember.of(MemberOptions.load(settings)).start());
        assertThat(member.awaitServing(LIMIT)).isTrue();
        return member;
    }

    private void add(String line) throws IOException {
        Files.writeString(settings, line + "\n", StandardOpenOption.APPEND);
    }

    private Object[] words(String row) {
        Stream<String> words = Stream.of(row.split(" ", -1)).map(word -> word.replace("DIR", directory.toString()));
        return Stream.concat(Stream.of("--uri", uri), words).toArray();
    }

    @Test
    void everyClientCommandHasARow() {
        assertThat(Commands.names())
                .filteredOn(name -> !OTHERS.contains(name.split(" ", -1)[0]))
                .filteredOn(name -> ROWS.stream().noneMatch(row -> row.startsWith(name)))
                .containsExactlyInAnyOrder("config watch", "task discard");
    }

    @Test
    void eachCommandWorksOnTheRunningMember() throws Exception {
        OperatedShop shop = backends.closeLater(new OperatedShop(start().backend(), "/"));
        List<String> filled = new ArrayList<>();
        for (String row : ROWS) {
            filled.add(shop.fill(row));
        }
        assertThat(run(0, words("who orders"))).contains("shop-1", "using cluster shop at");
        assertThat(run(0, "--uri", "member:" + data, "session", "list")).contains("shop-1");

        for (String row : filled) {
            if (row.startsWith("restore")) {
                assertThat(shop.lease.isHeld()).isFalse();
                shop.close();
            }
            Commands.Result result = Commands.run(Quorate.Builder::open, words(row));
            // The status 1 reports a finding, such as an override.
            assertThat(result.status()).as("%s: %s", row, result).isIn(0, 1);
        }

        assertThat(run(0, words("config get prices"))).contains("3");
    }

    @Test
    void eachCommandSaysThatTheMemberIsDown() throws Exception {
        assertThat(run(ExitStatus.FAILED, words("who"))).contains("no member has run on " + data);
        assertThat(data).doesNotExist();
        EnsembleMember member = start();
        run(0, words("config publish limits a=1"));
        run(0, words("config export limits DIR/limits.properties"));
        run(0, words("backup DIR/old.backup"));
        member.close();

        for (String row : ROWS) {
            String filled = row.replaceAll("TOKEN|SESSION", "1").replace("restore DIR/shop", "restore DIR/old");
            assertThat(Commands.run(Quorate.Builder::open, words(filled)))
                    .as(row)
                    .satisfies(result -> assertThat(result.status()).isNotZero())
                    .satisfies(result -> assertThat(result.err()).contains(data + " is not running"));
        }
    }

    @Test
    void fileOfAKilledMemberLeadsToNoOtherProcess() throws Exception {
        EnsembleMember member = start();
        Path file = data.resolve("operator-port");
        String stale = Files.readString(file);
        member.close();
        Files.writeString(file, stale);
        assertThat(run(ExitStatus.FAILED, words("who"))).contains("is not running on this machine");

        int port = Integer.parseInt(stale.split(" ", -1)[1]);
        try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            Thread answer = new Thread(() -> {
                try (var socket = other.accept()) {
                    socket.getInputStream().readNBytes(48);
                    socket.getOutputStream().write(new byte[64]);
                } catch (IOException e) {
                    throw new IllegalStateException(e);
                }
            });
            answer.start();
            assertThat(run(ExitStatus.FAILED, words("who"))).contains("another process has its port");
            answer.join();
        }
    }

    @Test
    void copyOfTheDirectoryDoesNotLeadToTheOriginal() throws Exception {
        start();
        Path copy = Files.createDirectory(directory.resolve("copy"));
        for (String name : List.of("ensemble", "operator-port")) {
            Files.copy(data.resolve(name), copy.resolve(name));
        }

        assertThat(run(ExitStatus.FAILED, "--uri", "member:" + copy, "config", "publish", "limits", "a=1"))
                .contains("no member runs on " + copy, "copied");
        run(0, "--uri", "member:" + copy.resolve("../data"), "config", "publish", "limits", "a=1");
    }

    /** The Helm chart sets such a variable in each member's pod. */
    @Test
    void credentialsInTheEnvironmentAreIgnoredButOptionsAreRefused() throws Exception {
        start();
        Map<String, String> environment = Map.of("QUORATE_CLI_TLS_DIR", "/tls", "QUORATE_CLI_DIGEST", "ana:secret");

        Commands.Result result =
                Commands.runWith(environment, Quorate.Builder::open, words("config publish limits a=1"));

        assertThat(result.status()).as("%s", result).isZero();
        assertThat(run(ExitStatus.FAILED, words("who --tls-dir DIR"))).contains("works only with zookeeper://");
    }

    @Test
    void settingTurnsTheAccessOff() throws Exception {
        add("operator.access=false");
        start();

        assertThat(run(ExitStatus.FAILED, words("who"))).contains("operator.access=false");
    }

    @Test
    void memberWithoutAQuorumSaysSo() throws Exception {
        add("member.2=127.0.0.1:" + FreePorts.find(1).get(0));
        backends.closeLater(EnsembleMember.of(MemberOptions.load(settings)).start());

        assertThat(run(1, words("members"))).contains("member-1");
        assertThat(run(ExitStatus.FAILED, words("who"))).contains("runs, but has no quorum");
    }

    @Test
    void clientsOfBothPortsGetTheirEvents() throws Exception {
        add("zookeeper.port=0");
        EnsembleMember member = start();
        Quorate other = backends.closeLater(
                Quorate.open("zookeeper://" + member.zooKeeperAddress().orElseThrow()));
        Quorate operator = backends.closeLater(Quorate.open(backend()));

        LockLease first = other.lock("orders").acquire();
        var second = operator.lock("orders").acquireAsync();
        await().atMost(LIMIT).until(() -> other.lock("orders").view().waiters().size() == 1);
        first.close();
        assertThat(second).succeedsWithin(LIMIT);
        var third = other.lock("orders").acquireAsync();
        await().atMost(LIMIT).until(() -> other.lock("orders").view().waiters().size() == 1);
        second.join().close();
        assertThat(third).succeedsWithin(LIMIT);
    }

    @Test
    void longRunningCommandFollowsTheMemberThroughRestarts() throws Exception {
        EnsembleMember member = start();
        Quorate operator = backends.closeLater(Quorate.open(backend()));
        for (int run = 1; run <= 3; run++) {
            LockLease lease = operator.lock("run-" + run).acquire();
            member.close();
            await().atMost(LIMIT).until(() -> !lease.isHeld());
            member = start();

            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> operator.atomicLong("runs").addAndGet(1) > 0);
        }
    }

    @Test
    void otherUserLearnsWhyItMayNot() throws Exception {
        assumeTrue(System.getProperty("os.name").equals("Linux") && "root".equals(System.getProperty("user.name")));
        start();
        // The properties are readable, but their key file and the data are not.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));

        for (Path named : List.of(settings, data)) {
            // Without its capabilities, root reads the class path, but not the files of another user.
            assertThat(new ProcessBuilder("chown", "-R", "65534", directory.toString())
                            .start()
                            .waitFor())
                    .isZero();
            List<String> words = new ArrayList<>(List.of("setpriv", "--bounding-set=-all"));
            words.addAll(Commands.java());
            words.addAll(List.of(QuorateCommand.class.getName(), "--uri", "member:" + named, "who"));
            Process command =
                    new ProcessBuilder(words).redirectErrorStream(true).start();

            assertThat(command.inputReader().lines())
                    .anyMatch(line -> line.contains("may not read") && line.contains("as the member's user"));
            assertThat(command.waitFor()).isEqualTo(ExitStatus.FAILED);
        }
    }

    /** Returns the backend of a command that keeps running, as the inspector does. */
    private Backend backend() {
        Invocation command =
                QuorateCommand.commandLine(Quorate.Builder::open, Map.of()).getCommand();
        return backends.closeLater(command.backend(uri, new Credentials.OfTarget().with(Map.of())));
    }
}
