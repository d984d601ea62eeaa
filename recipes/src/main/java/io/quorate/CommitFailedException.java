package io.quorate;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a guard or an operation of a {@link Commit} fails. The commit has changed nothing. {@link #reason()} says
 * why it failed, and {@link #index()} identifies the guard or operation.
 */
public final class CommitFailedException extends QuorateException {

    private static final long serialVersionUID = 1L;

    /** The reason why a commit failed. */
    public enum Reason {
        /** The condition of a guard was not met. For example, you no longer hold the lock, or the entry has changed. */
        GUARD_FAILED,
        /** The commit tried to create an entry that already exists. */
        KEY_EXISTS,
        /** The commit tried to update or delete an entry that does not exist. */
        NO_SUCH_KEY,
        /** The commit tried to update or delete an entry that has changed since you read it. */
        UNEXPECTED_REVISION,
        /** The commit tried to delete an entry that has children. */
        HAS_CHILDREN,
        /** The commit tried to create a child of an entry that a session owns. Such entries cannot have children. */
        PARENT_IS_OWNED,
        /**
         * A queue, such as that of a lock, contains an entry that this version of Quorate does not understand. A newer
         * version or another program may have created the entry, and may hold the lock. So this client does not join
         * the queue.
         */
        FOREIGN_ENTRY;

        /** Returns whether the given failure is a {@link CommitFailedException} with this reason. */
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

    /** Returns why the commit failed. */
    public Reason reason() {
        return reason;
    }

    /**
     * Returns the position of the guard or operation that failed, counted from 0. For {@link Reason#GUARD_FAILED}, it
     * is an index into {@link Commit#guards()}. Otherwise it is an index into {@link Commit#ops()}.
     */
    public int index() {
        return index;
    }

    /** Returns the key of the guard or operation that failed. */
    public Key key() {
        return key;
    }
}
