package io.quorate;

import static io.quorate.internal.Printable.printable;

import io.quorate.internal.Printable;

/** Thrown if a key or a recipe's name is not valid. {@link Key} lists the rules. The client has sent no request. */
public final class InvalidKeyException extends QuorateException {

    private static final long serialVersionUID = 1L;

    private final String reason;
    private final int position;

    /**
     * Creates the exception for a string that is not a valid key.
     *
     * @param written the invalid string; the message quotes its beginning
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

    /** Returns the position of the first invalid character, counted from 0. */
    public int position() {
        return position;
    }
}
