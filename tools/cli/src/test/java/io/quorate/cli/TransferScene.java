package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.Backups;
import io.quorate.cli.output.ExitStatus;
import io.quorate.lease.LockLease;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An application with a counter and a lock, a command for its data, and the checks that must hold after any mistake.
 */
final class TransferScene implements AutoCloseable {

    /** The commands. Those that replace find older data of the application in their target. */
    enum Transfer {
        BACKUP,
        RESTORE,
        RESTORE_REPLACE,
        MOVE,
        MOVE_REPLACE,
        RECOVER
    }

    /** The exit status and the output of a command. */
    record Result(int status, String printed) {

        Optional<String> after(String prefix) {
            return printed.lines()
                    .filter(line -> line.startsWith(prefix))
                    .map(line -> line.substring(prefix.length()))
                    .findFirst();
        }
    }

    static final long CURRENT = 42;
    static final long OLDER = 7;

    final Transfer transfer;
    final String namespace;
    final String source;
    final String target;
    final Path directory;
    final Path file;

    private final List<Quorate> clients = new ArrayList<>();
    private final List<LockLease> leases = new ArrayList<>();
    private final Map<String, Long> tokens = new HashMap<>();

    TransferScene(Transfer transfer, String source, String target, Path directory) throws Exception {
        this.transfer = transfer;
        this.namespace = directory.getFileName().toString();
        this.source = transfer == Transfer.RECOVER ? "embedded:" + directory.resolve("data") : source;
        this.target = target;
        this.directory = directory;
        this.file = directory.resolve("orders.backup");
        try (Quorate client = open(this.source)) {
            client.atomicLong("sold").addAndGet(CURRENT);
            Backups.of(client.admin()).backup(file);
            tokens.put(this.source, TestBackends.token(client));
        }
        if (replaces()) {
            try (Quorate client = open(target)) {
                client.atomicLong("sold").addAndGet(OLDER);
                tokens.put(target, TestBackends.token(client));
            }
        }
    }

    boolean replaces() {
        return transfer == Transfer.RESTORE_REPLACE || transfer == Transfer.MOVE_REPLACE;
    }

    boolean moves() {
        return transfer == Transfer.MOVE || transfer == Transfer.MOVE_REPLACE;
    }

    boolean hasTarget() {
        return transfer != Transfer.BACKUP && transfer != Transfer.RECOVER;
    }

    /** Returns the right command, as a script would give it. */
    String command() {
        String place = " --namespace " + namespace + " --uri ";
        String wait = " --longest-session-timeout 200ms";
        String command = switch (transfer) {
            case BACKUP -> "backup " + file + place + source;
            case RESTORE, RESTORE_REPLACE -> "restore " + file + place + target + wait;
            case MOVE, MOVE_REPLACE -> "move" + place + source + " --to " + target + " --save-in " + directory;
            case RECOVER -> "recover " + directory.resolve("data") + wait;
        };
        return command + (replaces() ? " --replace" : "") + " --yes";
    }

    Quorate open(String uri) throws InterruptedException {
        return Quorate.builder().namespace(Key.of(namespace)).open(uri);
    }

    Quorate connect(String uri) throws InterruptedException {
        Quorate client = open(uri);
        clients.add(client);
        return client;
    }

    /** Takes the lock, and keeps it. */
    LockLease hold(String uri) throws InterruptedException {
        LockLease lease = connect(uri).lock("held").acquire();
        tokens.put(uri, lease.token());
        leases.add(lease);
        return lease;
    }

    static Result run(String command) {
        return run(command, line -> false);
    }

    /** Runs a command in this thread, and interrupts it after the first printed line that matches. */
    static Result run(String command, Predicate<String> interruptsAt) {
        StringWriter printed = new StringWriter();
        AtomicBoolean isInterrupted = new AtomicBoolean();
        PrintWriter messages = new PrintWriter(printed) {
            @Override
            public void println(String line) {
                super.println(line);
                if (interruptsAt.test(line) && !isInterrupted.getAndSet(true)) {
                    Thread.currentThread().interrupt();
                }
            }
        };
        int status = QuorateCommand.commandLine(Quorate.Builder::open, Map.of())
                .setOut(new PrintWriter(printed))
                .setErr(messages)
                .execute(command.replace("'", "").split(" ", -1));
        Thread.interrupted();
        return new Result(status, printed.toString());
    }

    static Result succeeds(String command) {
        Result result = run(command);
        assertThat(result.status()).as("%s%n%s", command, result.printed()).isZero();
        return result;
    }

    /** Runs a command that must refuse, change no file, and end no lease. */
    void isRefused(String command, String... reasons) throws IOException {
        Map<Path, Long> before = files();
        Result result = run(command);
        assertThat(result.status()).as("%s%n%s", command, result.printed()).isEqualTo(ExitStatus.FAILED);
        assertThat(result.printed()).contains(reasons);
        assertThat(files()).isEqualTo(before);
        assertThat(leases).allMatch(LockLease::isHeld);
    }

    private Map<Path, Long> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.collect(Collectors.toMap(
                    path -> path,
                    path -> Files.isDirectory(path) ? 0 : path.toFile().lastModified()));
        }
    }

    /** Checks that both places serve their former data. */
    void assertAsBefore() throws Exception {
        assertServes(source, CURRENT);
        if (hasTarget()) {
            assertServes(target, replaces() ? OLDER : 0);
        }
        assertThat(counterIn(file)).isEqualTo(CURRENT);
    }

    /** Checks that the command has done its work: no two holders, no falling token, and no lost data. */
    void assertDone(Result result) throws Exception {
        assertThat(result.status()).as(result.printed()).isZero();
        if (!hasTarget()) {
            assertAsBefore();
            return;
        }
        assertThat(leases).noneMatch(LockLease::isHeld);
        tokens.merge(target, tokens.getOrDefault(source, 0L), Math::max);
        assertServes(target, CURRENT);
        if (moves()) {
            assertThatThrownBy(() -> connect(source)).hasMessageContaining("has moved");
        }
        if (replaces()) {
            assertThat(counterIn(Path.of(result.after("replaced:").orElseThrow().strip())))
                    .isEqualTo(OLDER);
        }
    }

    void assertServes(String uri, long counter) throws InterruptedException {
        try (Quorate client = open(uri)) {
            assertThat(client.atomicLong("sold").get()).isEqualTo(counter);
            long token = TestBackends.token(client);
            assertThat(token).isGreaterThan(tokens.getOrDefault(uri, 0L));
            tokens.put(uri, token);
        }
    }

    long counterIn(Path backup) throws Exception {
        try (Quorate client = open("embedded:")) {
            Backups.of(client.admin())
                    .restore(
                            backup, BackupOptions.builder().clientsStopped(true).build());
            return client.atomicLong("sold").get();
        }
    }

    void disconnect() {
        clients.forEach(Quorate::close);
        leases.clear();
    }

    @Override
    public void close() {
        disconnect();
    }
}
