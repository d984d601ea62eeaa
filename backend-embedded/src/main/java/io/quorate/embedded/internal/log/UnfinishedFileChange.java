package io.quorate.embedded.internal.log;

/**
 * A change of several files that was announced and is not complete.
 *
 * @param index the index at which the log ends after the change
 */
public record UnfinishedFileChange(Kind kind, long index) {
    /** There is no unfinished change. */
    public static final UnfinishedFileChange NOTHING = new UnfinishedFileChange(Kind.NONE, 0);

    /** The kind of change. The codes are on disk. */
    public enum Kind {
        /** No change was interrupted. */
        NONE,
        /** The log must end at the index. */
        TRUNCATION,
        /** The received snapshot of the index must replace the log. */
        INSTALLATION
    }
}
