package io.quorate;

import static io.quorate.internal.Printable.printable;

import io.quorate.internal.Printable;

/** A key or the name of a recipe breaks the grammar of {@link Key}. The client has sent nothing. */
public final class InvalidKeyException extends QuorateException {

    private static final long serialVersionUID = 1L;

    private final String reason;
    private final int position;

    /**
     * Creates the exception for a string that is no key.
     *
     * @param written what the caller wrote, of which the message quotes the beginning
     * @param reason the rule that is broken
     * @param position where the first offending character is, counted from 0
     */
    public InvalidKeyException(String written, String reason, int position) {
        this("invalid key " + quoted(written) + ": " + reason + " (at position " + position + ")", position, reason);
    }

    private InvalidKeyException(String message, int position, String reason) {
        super(Outcome.DID_NOT_HAPPEN, message, null);
        this.reason = reason;
        this.position = position;
    }

    /** Creates the exception for a lock or another recipe whose name is empty. */
    @ForAuthors
    public static InvalidKeyException emptyName() {
        String reason = "the name must not be empty";
        return new InvalidKeyException(reason, 0, reason);
    }

    private static String quoted(String written) {
        return '"' + printable(written.replace("\\", "\\\\").replace("\"", "\\\""), Printable.MAX_QUOTED) + '"';
    }

    /** Returns the rule that is broken. */
    public String reason() {
        return reason;
    }

    /** Returns where, counted in characters from 0. */
    public int position() {
        return position;
    }
}
