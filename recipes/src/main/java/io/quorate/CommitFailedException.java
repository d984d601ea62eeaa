package io.quorate;

import org.jspecify.annotations.Nullable;

/**
 * A commit did not happen, because the state of a key did not allow it. The {@link #reason()} says what was in the way,
 * and {@link #index()} names the guard or operation.
 */
public final class CommitFailedException extends QuorateException {

    private static final long serialVersionUID = 1L;

    /** The reason why a commit failed. */
    public enum Reason {
        /** A guard did not hold: the lock, the leadership or the entry that it names has changed. */
        GUARD_FAILED,
        /** An entry to create exists already. */
        KEY_EXISTS,
        /** An entry to update or delete does not exist. */
        NO_SUCH_KEY,
        /** An entry to update or delete is not at the expected revision. */
        UNEXPECTED_REVISION,
        /** An entry to delete has children. */
        HAS_CHILDREN,
        /** An entry to create lies below one that a session owns, which cannot have children. */
        PARENT_IS_OWNED,
        /**
         * A queue holds an entry that this release does not understand. It may be the ticket of a newer release or of
         * another program, and its owner may hold a grant.
         */
        FOREIGN_ENTRY;

        /** Returns whether a failure, such as that of a future, is a failed commit with this reason. */
        public boolean isReasonOf(@Nullable Throwable failure) {
            return failure instanceof CommitFailedException failed && failed.reason == this;
        }
    }

    private final Reason reason;
    private final int index;
    private final transient Key key;

    private CommitFailedException(Reason reason, int index, Key key, String message) {
        super(Outcome.DID_NOT_HAPPEN, "nothing was committed: " + message, null);
        this.reason = reason;
        this.index = index;
        this.key = key;
    }

    /** Creates the exception for a guard that does not hold. */
    @ForAuthors
    public static CommitFailedException guardFailed(int index, Guard guard) {
        return new CommitFailedException(
                Reason.GUARD_FAILED, index, guard.key(), "guard " + index + " does not hold: " + explain(guard));
    }

    private static String explain(Guard guard) {
        if (guard instanceof Guard.HeldBy heldBy) {
            return "the holder of token " + heldBy.revision() + " no longer holds it (" + heldBy.key()
                    + " is gone); stop working under this token and acquire again";
        }
        if (guard instanceof Guard.Unchanged unchanged) {
            return unchanged.key() + " is no longer at revision " + unchanged.modRevision()
                    + "; read it again and decide again";
        }
        return guard.key() + " does not exist";
    }

    /** Creates the exception for an operation that creates an existing entry. */
    @ForAuthors
    public static CommitFailedException keyExists(int index, Key key) {
        return failed(Reason.KEY_EXISTS, index, key, "creates " + key + ", which exists already");
    }

    /** Creates the exception for an operation that needs an entry that does not exist. */
    @ForAuthors
    public static CommitFailedException noSuchKey(int index, Key key) {
        return failed(Reason.NO_SUCH_KEY, index, key, "needs " + key + ", which does not exist");
    }

    /** Creates the exception for an operation that expects an entry at another revision. */
    @ForAuthors
    public static CommitFailedException unexpectedRevision(int index, Key key, long expectedRevision) {
        return failed(
                Reason.UNEXPECTED_REVISION,
                index,
                key,
                "expects " + key + " at revision " + expectedRevision
                        + ", but it has changed since; read it again and decide again");
    }

    /** Creates the exception for an operation that deletes an entry with children. */
    @ForAuthors
    public static CommitFailedException hasChildren(int index, Key key) {
        return failed(Reason.HAS_CHILDREN, index, key, "deletes " + key + ", which has children; delete them first");
    }

    /** Creates the exception for an operation that creates an entry below a session-owned one. */
    @ForAuthors
    public static CommitFailedException parentIsOwned(int index, Key key) {
        return failed(
                Reason.PARENT_IS_OWNED,
                index,
                key,
                "creates " + key + " below a session-owned entry, which cannot have children");
    }

    /**
     * Creates the exception for a queue with an entry that this release does not understand.
     *
     * @param entry the name of the entry, which need not be a valid segment of a key
     */
    @ForAuthors
    public static CommitFailedException foreignEntry(int index, Key queue, String entry) {
        return new CommitFailedException(
                Reason.FOREIGN_ENTRY,
                index,
                queue,
                "no ticket was taken in " + queue + ": its entry '" + entry
                        + "' is not a ticket that this release understands, but may be that of a"
                        + " newer release or of another program, such as Curator, which may hold the lock; upgrade this"
                        + " client, or give it a namespace of its own. Delete the entry only if its owner is gone");
    }

    private static CommitFailedException failed(Reason reason, int index, Key key, String what) {
        return new CommitFailedException(reason, index, key, "operation " + index + " " + what);
    }

    /** Returns what was in the way. */
    public Reason reason() {
        return reason;
    }

    /**
     * Returns the position of the guard or operation that was in the way, counted from 0: in {@link Commit#guards()}
     * for {@link Reason#GUARD_FAILED}, otherwise in {@link Commit#ops()}.
     */
    public int index() {
        return index;
    }

    /** Returns the key whose state was in the way. */
    public Key key() {
        return key;
    }
}
