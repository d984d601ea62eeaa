package io.quorate;

import static io.quorate.internal.Printable.printable;

import io.quorate.internal.Printable;

/** A key breaks the grammar of {@link Key}. Refused locally, nothing was sent. */
public final class InvalidKeyException extends QuorateException {

    private static final long serialVersionUID = 1L;

    private final String reason;
    private final int position;

    /**
     * Creates the exception for a text that is no key.
     *
     * @param written what the caller wrote, of which the message quotes the beginning
     * @param reason the rule that is broken
     * @param position where the first offending character is, counted from 0
     */
    public InvalidKeyException(String written, String reason, int position) {
        super(
                Outcome.DID_NOT_HAPPEN,
                "invalid key " + quoted(written) + ": " + reason + " (at position " + position + ")",
                null);
        this.reason = reason;
        this.position = position;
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
