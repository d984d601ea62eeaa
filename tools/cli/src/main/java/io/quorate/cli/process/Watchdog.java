package io.quorate.cli.process;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A shell that kills a {@link ProcessTree} if this process dies or freezes.
 *
 * <p>Without it, the command would run beside the next holder once the session has expired. The shell reads lines from
 * a pipe: the seconds for which the lease is proven, and the ids of the processes. It kills them if the pipe closes, or
 * if that time passes without a new line. It runs in its own session, so that a signal to the group misses it.
 */
final class Watchdog implements AutoCloseable {

    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM USR1 USR2
            next() {
              if [ -n "$seconds" ] && command -v timeout >/dev/null; then
                timeout -s KILL "$seconds" sh -c 'read -r line && echo "$line"'
              else
                read -r line && echo "$line"
              fi
            }
            seconds= pids=
            while line=$(next); do
              [ "$line" = done ] && exit
              seconds=${line%% *} pids=${line#"$seconds"}
            done
            # The shell ends at once, so that no command starts after the search.
            for round in 1 2 3 4 5; do
              kill -s KILL $pids $(grep -l "$0=" /proc/[0-9]*/environ | cut -d / -f 3)
              pids=
            done &
            """;

    private final PrintStream pipe;
    private final Optional<Path> directory;

    private Watchdog(OutputStream pipe, Optional<Path> directory) {
        this.directory = directory;
        this.pipe = new PrintStream(pipe, true, StandardCharsets.US_ASCII);
    }

    /** Starts the shell. On a system without one, the watchdog does nothing. */
    static Watchdog start(ProcessTree tree) {
        List<String> detached = List.of("setsid", "sh", "-c", SCRIPT, tree.marker());
        for (List<String> command : List.of(detached, detached.subList(1, detached.size()))) {
            try {
                Process shell = new ProcessBuilder(command)
                        .redirectOutput(Redirect.DISCARD)
                        .redirectError(Redirect.DISCARD)
                        .start();
                return new Watchdog(shell.getOutputStream(), directoryOf(shell));
            } catch (IOException e) {
                // This system lacks the program.
            }
        }
        return new Watchdog(OutputStream.nullOutputStream(), Optional.empty());
    }

    private static Optional<Path> directoryOf(Process shell) {
        Path link = Path.of("/proc", Long.toString(shell.pid()), "cwd");
        try {
            return Files.isExecutable(link) && Files.isSameFile(link, Path.of("."))
                    ? Optional.of(link)
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Makes the start of a command fail once the timeout has passed. Has an effect on Linux only.
     *
     * <p>This process may freeze after any check of its own. So the new process enters the working directory through a
     * link that disappears with the shell.
     */
    void guardStart(ProcessBuilder command) {
        directory.ifPresent(link -> command.directory(link.toFile()));
    }

    /** Returns whether a guarded start fails because the shell has ended. */
    boolean preventsStart() {
        return directory.filter(link -> !Files.exists(link)).isPresent();
    }

    /** Replaces the list of processes to kill, and the positive time after which they are killed. */
    void watch(List<ProcessHandle> processes, Duration timeout) {
        String pids = processes.stream().map(each -> Long.toString(each.pid())).collect(Collectors.joining(" "));
        pipe.println(BigDecimal.valueOf(timeout.toMillis(), 3) + " " + pids);
    }

    /** Ends the shell, which then kills nothing. */
    @Override
    public void close() {
        pipe.println("done");
        pipe.close();
    }
}
