package io.quorate.embedded.internal.tree.txn;

import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.spi.Capabilities;

/**
 * The limits of the replicated state. The leader enforces them when it validates a request. They are not part of the
 * state, so an operator can raise them at any time.
 *
 * @param dataBytes the largest value of a node in bytes; at most {@link #HARD_DATA_BYTES}
 * @param commitSize the largest number of guards and operations in one commit, and of tickets in one request
 * @param txnBytes the largest encoded transaction in bytes, including the creation of missing parents
 * @param children the largest number of children of a node
 * @param nodes the largest number of nodes, including the root
 * @param totalBytes the largest {@link StateMachine#totalBytes()}
 * @param sessions the largest number of sessions
 * @param ephemerals the largest number of nodes that one session owns
 * @param ephemeralPathBytes the most bytes in the paths of these nodes, so that the transaction that closes the session
 *     fits
 * @param results the number of stored results for each session, and thus of its concurrent operations
 */
public record TreeLimits(
        int dataBytes,
        int commitSize,
        int txnBytes,
        int children,
        int nodes,
        long totalBytes,
        int sessions,
        int ephemerals,
        int ephemeralPathBytes,
        int results) {

    /** The upper bound of {@link #dataBytes}: 1 MiB less 1 KiB. */
    public static final int HARD_DATA_BYTES = (1 << 20) - (1 << 10);

    /** The upper bound of {@link #txnBytes}: 4 MiB. */
    public static final int HARD_TXN_BYTES = 4 << 20;

    /** The upper bound of {@link #commitSize}. */
    public static final int HARD_COMMIT_SIZE = 1 << 16;

    /** The upper bound of {@link #results}. */
    public static final int HARD_RESULTS = 4096;

    /** The estimated heap of a session whose client has not acknowledged its last results. */
    private static final int SESSION_BYTES = 16 << 10;

    /** Even with a very small heap, clients need sessions to delete the data that fills it. */
    private static final int MIN_SESSIONS = 64;

    /** The limits of every member. */
    public static final TreeLimits DEFAULT = new TreeLimits(
            Capabilities.DEFAULT_MAX_VALUE_BYTES,
            Capabilities.DEFAULT_MAX_COMMIT_SIZE,
            HARD_TXN_BYTES,
            100_000,
            1_066_664, // New data stops at 1,000,000 nodes, see Growth.
            512L << 20,
            10_000,
            20_000,
            1 << 20,
            1024);

    /** Checks the upper bounds, within which all members can read the data. */
    public TreeLimits {
        check("dataBytes", dataBytes, HARD_DATA_BYTES);
        check("txnBytes", txnBytes, HARD_TXN_BYTES);
        check("commitSize", commitSize, HARD_COMMIT_SIZE);
        check("children", children, Integer.MAX_VALUE);
        check("nodes", nodes, Integer.MAX_VALUE);
        check("totalBytes", totalBytes, Long.MAX_VALUE);
        check("sessions", sessions, Integer.MAX_VALUE);
        check("results", results, HARD_RESULTS);
        check("ephemerals", ephemerals, 100_000);
        check("ephemeralPathBytes", ephemeralPathBytes, HARD_TXN_BYTES / 2);
    }

    /** Returns these limits, lowered so that the smallest member can hold the state in the given number of bytes. */
    public TreeLimits within(long bytes) {
        long mostSessions = Math.max(MIN_SESSIONS, bytes / SESSION_BYTES);
        return new TreeLimits(
                dataBytes,
                commitSize,
                txnBytes,
                children,
                nodes,
                Math.min(totalBytes, bytes),
                (int) Math.min(sessions, mostSessions),
                ephemerals,
                ephemeralPathBytes,
                results);
    }

    /** Returns these limits with any number of nodes and bytes. */
    public TreeLimits withAnyRoom() {
        return new TreeLimits(
                dataBytes,
                commitSize,
                txnBytes,
                children,
                Integer.MAX_VALUE,
                Long.MAX_VALUE,
                sessions,
                ephemerals,
                ephemeralPathBytes,
                results);
    }

    private static void check(String name, long value, long bound) {
        if (value < 1 || value > bound) {
            throw new IllegalArgumentException(name + " must be between 1 and " + bound + ", but is " + value);
        }
    }
}
