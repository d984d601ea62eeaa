package io.quorate.embedded.internal.tree.txn;

import java.util.List;

/**
 * A deterministic change of the replicated state. The log stores it, and every member applies it.
 *
 * <p>The leader has validated it, so applying it cannot fail. It contains the wall time, the names, the order of
 * deletions and the result. Its index is its position in the log. Arrays and lists are shared, so do not modify them.
 */
public sealed interface Txn extends ValidationResult {

    /** Returns the changes of nodes, in order. */
    default List<NodeChange> changes() {
        return List.of();
    }

    /** Returns the answer for the client that asked for the transaction. */
    default Result result() {
        return Result.Done.INSTANCE;
    }

    /** Changes nothing. It also stands for the protocol's own records, so that each index has a transaction. */
    record NoOp() implements Txn {}

    /**
     * Opens a session, whose id is the index of this transaction.
     *
     * @param password 128 random bits
     * @param timeoutMillis the granted timeout
     * @param ownerName the name that people see
     * @param timeMillis the leader's wall clock
     */
    @SuppressWarnings("ArrayRecordComponent")
    record OpenSession(byte[] password, int timeoutMillis, String ownerName, long timeMillis) implements Txn {

        /** The length of a password in bytes. */
        public static final int PASSWORD_BYTES = 16;

        /** Omits the password. */
        @Override
        public String toString() {
            return "OpenSession[" + ownerName + ", " + timeoutMillis + " ms]";
        }
    }

    /**
     * Closes a session and deletes all its nodes.
     *
     * @param expired whether the leader expired it; otherwise its client closed it
     * @param timeMillis the leader's wall clock
     * @param changes the deletions, in an order that the leader chose
     */
    record CloseSession(long session, boolean expired, long timeMillis, List<NodeChange> changes) implements Txn {}

    /**
     * The result of a session's operation, and its changes if it succeeded.
     *
     * <p>A failure is a transaction, too, so that a retry finds it.
     *
     * @param operation the number of the operation, counted from 1 without gaps
     * @param acknowledged the last operation whose result the client has received
     * @param timeMillis the leader's wall clock
     * @param changes the changes in order; empty if the operation failed
     */
    record Write(
            long session, long operation, long acknowledged, long timeMillis, List<NodeChange> changes, Result result)
            implements Txn {}

    /**
     * Removes containers that lost their last child, and nodes whose time to live has passed.
     *
     * @param timeMillis the leader's wall clock
     * @param changes the deletions
     */
    record Reap(long timeMillis, List<NodeChange> changes) implements Txn {}
}
