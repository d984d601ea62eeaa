package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.tree.txn.Result;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Logs which limit a client of the ZooKeeper port has reached, because ZooKeeper's protocol cannot report that to the
 * client. Each limit gets at most one line a minute. Thread-safe.
 */
final class LimitLog {

    /**
     * A limit that was reached.
     *
     * @param quantity the limited quantity in words; a constant, which identifies the limit
     * @param advice the way out
     */
    record Reached(long bound, String quantity, String advice) {

        /** Describes a limit on the size of a request or a reply. */
        static Reached ofSize(long bound, String quantity) {
            return new Reached(bound, quantity, "ask for less in one request");
        }

        /** Describes a limit of the engine. */
        static Reached of(Result.LimitExceeded exceeded) {
            String advice = switch (exceeded.limit()) {
                case SESSIONS ->
                    "the other sessions are reserved for other addresses and for the members' own clients."
                            + " Close sessions, or wait until they expire";
                case TOTAL_BYTES ->
                    "the rest is reserved for the members' own clients."
                            + " Delete nodes, or give the members a larger heap (-Xmx)";
                case NODES, CHILDREN -> "the rest is reserved for the members' own clients. Delete nodes";
                case EPHEMERALS, EPHEMERAL_PATH_BYTES -> "delete ephemeral nodes, or use more sessions";
                case WAITING_BYTES -> "write less at a time";
                default -> "send a smaller request";
            };
            return new Reached(exceeded.bound(), exceeded.limit().what(), advice);
        }
    }

    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Consumer<String> lines;
    private final LongSupplier nanos;
    private final Map<String, Long> lastNanos = new HashMap<>();

    LimitLog(Consumer<String> lines, LongSupplier nanos) {
        this.lines = lines;
        this.nanos = nanos;
    }

    void refused(String address, Reached limit) {
        log("refused a request", address, limit);
    }

    void closed(String address, Reached limit) {
        log("closed the connection", address, limit);
    }

    private void log(String action, String address, Reached limit) {
        warn(
                limit.quantity(),
                action + " of a ZooKeeper client at " + address + ": the limit is " + limit.bound() + " "
                        + limit.quantity() + "; " + limit.advice());
    }

    /**
     * Logs a line unless there was a recent one of the same kind.
     *
     * @param kind a constant
     */
    synchronized void warn(String kind, String line) {
        if (admit(kind)) {
            lines.accept(line);
        }
    }

    /**
     * Returns whether to log a line now, for a caller that has its own logger. A result of true starts the pause for
     * that kind.
     *
     * @param kind a constant
     */
    synchronized boolean admit(String kind) {
        long now = nanos.getAsLong();
        Long last = lastNanos.get(kind);
        if (last != null && now - last < PAUSE_NANOS) {
            return false;
        }
        lastNanos.put(kind, now);
        return true;
    }
}
