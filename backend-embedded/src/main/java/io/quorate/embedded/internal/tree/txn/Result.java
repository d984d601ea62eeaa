package io.quorate.embedded.internal.tree.txn;

import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Op;
import java.util.List;

/** The outcome of a request. Its revision is the index of the transaction, which accompanies the result. */
public sealed interface Result {

    /** The request took effect, and there are no details to report. */
    record Done() implements Result {
        /** The shared instance. */
        public static final Done INSTANCE = new Done();
    }

    /** The engine completed the names of the created nodes, and returns their paths in the order of the request. */
    record Created(List<String> paths) implements Result {

        /** Copies the list, which must not be empty. */
        public Created {
            paths = List.copyOf(paths);
        }
    }

    /** The queue does not contain the ticket. {@code existed} says whether this request removed it. */
    record Dequeued(boolean existed) implements Result {}

    /**
     * The reason why the state did not allow a request. The numbers are part of the stored formats. The decoder looks a
     * constant up by its position, so each number must equal the ordinal.
     */
    enum Reason {
        /** A guard did not hold. The position counts guards. */
        GUARD_FAILED(0),
        /** The node to create exists. */
        KEY_EXISTS(1),
        /** The node to change does not exist, or neither does the parent of the node to create. */
        NO_SUCH_KEY(2),
        /** The node to delete has children. */
        NOT_EMPTY(3),
        /** The parent of the node to create is ephemeral. */
        SESSION_OWNED_HAS_NO_CHILDREN(4),
        /** The node to change is not at the expected revision. */
        UNEXPECTED_REVISION(5),
        /** An access list does not let the client do this. */
        NOT_PERMITTED(6);

        private final int number;

        Reason(int number) {
            this.number = number;
        }

        /** Returns the number that stands for this constant in the log and in messages. */
        public int number() {
            return number;
        }
    }

    /**
     * The state did not allow the request, which changed nothing.
     *
     * @param position the guard or operation that failed, counted from 0
     */
    record Failed(Reason reason, int position) implements Result {

        /** Returns the exception for the client that sent the commit. */
        public CommitFailedException toException(Commit commit) {
            if (reason == Reason.GUARD_FAILED) {
                Guard guard = commit.guards().get(position);
                return CommitFailedException.guardFailed(position, guard);
            }
            Op op = commit.ops().get(position);
            Key key = op.key();
            return switch (reason) {
                case KEY_EXISTS -> CommitFailedException.keyExists(position, key);
                case NOT_EMPTY -> CommitFailedException.hasChildren(position, key);
                case SESSION_OWNED_HAS_NO_CHILDREN -> CommitFailedException.parentIsOwned(position, key);
                case UNEXPECTED_REVISION ->
                    CommitFailedException.unexpectedRevision(position, key, expectedRevision(op));
                default -> CommitFailedException.noSuchKey(position, key);
            };
        }

        private static long expectedRevision(Op op) {
            if (op instanceof Op.Update update) {
                return update.expectedRevision();
            }
            return op instanceof Op.Delete delete ? delete.expectedRevision() : Op.ANY_REVISION;
        }
    }

    /**
     * The request would have exceeded a limit. It changed nothing.
     *
     * @param position the operation that would have exceeded it, counted from 0
     * @param bound the largest allowed amount
     * @param actual the amount that the request needed
     */
    record LimitExceeded(LimitKind limit, int position, long bound, long actual) implements Result {}

    /** The session does not exist any more. The request changed nothing. */
    record SessionGone() implements Result {}

    /** The session has moved to another connection, so the request from the old one changed nothing. */
    record Moved() implements Result {}

    /**
     * An earlier operation of the session is missing. The client must send this one again after it. Nothing changed.
     *
     * @param expected the number of the missing operation
     */
    record OutOfOrder(long expected) implements Result {}

    /** The client has acknowledged the result of this operation, so the members forgot it. Nothing changed. */
    record Forgotten() implements Result {}
}
