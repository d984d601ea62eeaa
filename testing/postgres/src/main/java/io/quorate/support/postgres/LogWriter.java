package io.quorate.support.postgres;

import io.quorate.support.RealTime;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The process of a server that writes the commits which did not wait for the disk. */
public final class LogWriter implements AutoCloseable {

    private static final String ROW = " from pg_stat_activity where backend_type = 'walwriter'";

    private final PostgresServer server;
    private final ProcessHandle process;

    LogWriter(PostgresServer server, ProcessHandle parent) {
        this.server = server;
        long pid = awaitOtherThan(server, 0);
        this.process = parent.children()
                .filter(child -> child.pid() == pid)
                .findFirst()
                .orElseThrow();
    }

    private static long awaitOtherThan(PostgresServer server, long pid) {
        long beganNanos = System.nanoTime();
        while (true) {
            try {
                return Long.parseLong(server.queryAsAdministrator("select pid" + ROW + " and pid <> " + pid));
            } catch (IllegalStateException | NumberFormatException e) {
                if (System.nanoTime() - beganNanos > TimeUnit.MINUTES.toNanos(1)) {
                    throw new IllegalStateException("the server has not started a log writer", e);
                }
                RealTime.sleep(Duration.ofMillis(20), "polls the server");
            }
        }
    }

    /** Freezes the process. A commit that does not wait then reaches the disk only with a later one that does. */
    public void suspend() {
        Programs.signal(process, "STOP");
        // In the middle of a write, it would keep a lock that all commits need.
        while (!server.queryAsAdministrator("select wait_event" + ROW).equalsIgnoreCase("WalWriterMain")) {
            Programs.signal(process, "CONT");
            RealTime.sleep(Duration.ofMillis(10), "lets the write end");
            Programs.signal(process, "STOP");
        }
    }

    /** Kills the process, and returns at once. The server then aborts all others, and recovers as after any crash. */
    public void kill() {
        process.destroyForcibly();
    }

    /** Waits until the server has recovered from {@link #kill}. */
    public void awaitRecovery() {
        awaitOtherThan(server, process.pid());
    }

    /** Lets a frozen process continue. */
    @Override
    public void close() {
        if (process.isAlive()) {
            Programs.signal(process, "CONT");
        }
    }
}
