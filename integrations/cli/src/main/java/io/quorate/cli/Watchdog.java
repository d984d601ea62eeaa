package io.quorate.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A shell that kills a {@link ProcessTree} if this process dies, for example by {@code KILL}.
 *
 * <p>Without it, the command would run beside the next holder once the session has expired. The shell reads the ids of
 * the processes from a pipe, which the operating system closes when this process dies.
 */
final class Watchdog implements AutoCloseable {

    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM
            while read -r line; do
              [ "$line" = done ] && exit
              pids=$line
            done
            for round in 1 2 3 4 5; do
              kill -s KILL $pids $(grep -l "$0=" /proc/[0-9]*/environ | cut -d / -f 3)
              pids=
            done
            """;

    private final PrintStream pipe;

    private Watchdog(OutputStream pipe) {
        this.pipe = new PrintStream(pipe, true, StandardCharsets.US_ASCII);
    }

    /** Starts the shell. On a system without one, the watchdog does nothing. */
    static Watchdog start(ProcessTree tree) {
        try {
            return new Watchdog(new ProcessBuilder("sh", "-c", SCRIPT, tree.marker())
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start()
                    .getOutputStream());
        } catch (IOException e) {
            return new Watchdog(OutputStream.nullOutputStream());
        }
    }

    /** Replaces the list of processes to kill. */
    void watch(List<ProcessHandle> processes) {
        pipe.println(processes.stream().map(each -> Long.toString(each.pid())).collect(Collectors.joining(" ")));
    }

    /** Ends the shell, which then kills nothing. */
    @Override
    public void close() {
        pipe.println("done");
        pipe.close();
    }
}
