package io.quorate.support.postgres;

import static java.util.Objects.requireNonNull;

import io.quorate.support.RealTime;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.tukaani.xz.XZInputStream;

/** Finds and runs the servers' programs. They refuse to run as root, so root runs them as the user "nobody". */
final class Programs {

    /** Names the directory with the programs. The value {@code bundled} selects the fallback. */
    private static final String VARIABLE = "QUORATE_TEST_POSTGRES";

    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));
    private static final int OLDEST_VERSION = 14;

    /** The directory of all servers of this process. They are stopped and deleted when it ends. */
    private static final Path HOME = createHome();

    private static final Path BIN = findPostgres();

    private Programs() {}

    private static Path createHome() {
        try {
            Path home = Files.createTempDirectory("quorate-postgres");
            Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxr-xr-x"));
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                ProcessHandle.current()
                        .children()
                        .filter(child -> child.info().commandLine().orElse("").contains(home.toString()))
                        .forEach(Programs::quit);
                delete(home);
            }));
            return home;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path findPostgres() {
        String chosen = System.getenv(VARIABLE);
        if (chosen != null) {
            return chosen.equals("bundled") ? unpackBundled() : Path.of(chosen);
        }
        File[] debian = new File("/usr/lib/postgresql").listFiles();
        Stream<Path> newestFirst = Stream.ofNullable(debian)
                .flatMap(Stream::of)
                .sorted(Comparator.reverseOrder())
                .map(version -> version.toPath().resolve("bin"));
        return Stream.concat(newestFirst, searchPath())
                .filter(Programs::hasUsableServer)
                .findFirst()
                .orElseGet(Programs::unpackBundled);
    }

    private static boolean hasUsableServer(Path bin) {
        if (!Files.isExecutable(bin.resolve("initdb")) || !Files.isExecutable(bin.resolve("postgres"))) {
            return false;
        }
        Matcher version = Pattern.compile("\\) (\\d+)")
                .matcher(run(List.of(bin.resolve("postgres").toString(), "--version")));
        return version.find() && Integer.parseInt(version.group(1)) >= OLDEST_VERSION;
    }

    private static Stream<Path> searchPath() {
        return Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":", -1)).map(Path::of);
    }

    private static Path unpackBundled() {
        Path target = newDirectory();
        String name = System.getProperty("os.name").startsWith("Mac") ? "darwin" : "linux";
        try (InputStream archive =
                requireNonNull(Programs.class.getResourceAsStream("/postgres-" + name + "-x86_64.txz"))) {
            // Not every system's tar can read xz.
            Files.copy(new XZInputStream(archive), target.resolve("postgres.tar"));
        } catch (IOException e) {
            throw new UncheckedIOException("no PostgreSQL is installed, and the bundled one cannot be unpacked", e);
        }
        run(List.of("tar", "-xf", target.resolve("postgres.tar").toString(), "-C", target.toString()));
        run(List.of("chmod", "-R", "a+rX", target.toString()));
        return target.resolve("bin");
    }

    /** Returns a program of PostgreSQL. */
    static String postgres(String name) {
        return BIN.resolve(name).toString();
    }

    /** Returns another program, if it is installed. */
    static Optional<Path> find(String name) {
        return searchPath()
                .map(directory -> directory.resolve(name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Creates an empty directory that belongs to the user of the servers. */
    static Path newDirectory() {
        try {
            Path directory = Files.createTempDirectory(HOME, "server");
            if (IS_ROOT) {
                UserPrincipal nobody = directory
                        .getFileSystem()
                        .getUserPrincipalLookupService()
                        .lookupPrincipalByName("nobody");
                Files.setOwner(directory, nobody);
            }
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a command that runs as the user of the servers. */
    static List<String> unprivileged(String... command) {
        List<String> whole = new ArrayList<>(
                IS_ROOT ? List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups") : List.of());
        whole.addAll(List.of(command));
        return whole;
    }

    /** Starts a command that writes to a log. */
    static Process start(List<String> command, Path log) {
        try {
            return builder(command)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command to its end, and returns its output. */
    static String run(List<String> command) {
        try {
            Process process = builder(command).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.onExit().join().exitValue() != 0) {
                throw new IllegalStateException(command + " failed: " + output);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(HOME.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().put("LC_ALL", "C");
        return builder;
    }

    /** Sends a signal such as {@code INT} to a process, and waits for its end. */
    static void end(ProcessHandle process, String signal) {
        if (process.isAlive()) {
            signal(process, signal);
            process.onExit().join();
        }
    }

    static void signal(ProcessHandle process, String signal) {
        run(List.of("sh", "-c", "kill -" + signal + " " + process.pid() + " || true"));
    }

    private static void quit(ProcessHandle process) {
        end(process, "QUIT");
    }

    static void delete(Path directory) {
        run(List.of("rm", "-rf", directory.toString()));
    }

    /** Waits until a process accepts connections. */
    static void awaitConnection(Process process, DataSource source, Path log) {
        awaitConnection(process, source::getConnection, log);
    }

    /** Waits until a process accepts connections. */
    static void awaitConnection(Process process, Connector connector, Path log) {
        long beganNanos = System.nanoTime();
        while (true) {
            try {
                connector.connect().close();
                return;
            } catch (SQLException e) {
                if (!process.isAlive() || System.nanoTime() - beganNanos > TimeUnit.MINUTES.toNanos(1)) {
                    throw new IllegalStateException(
                            "the server did not start: " + run(List.of("tail", log.toString())), e);
                }
                RealTime.sleep(Duration.ofMillis(20), "polls the server");
            }
        }
    }

    /** Opens a connection to a server. */
    interface Connector {
        Connection connect() throws SQLException;
    }
}
