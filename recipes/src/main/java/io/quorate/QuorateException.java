package io.quorate;

import static io.quorate.internal.Printable.printable;

import org.jspecify.annotations.Nullable;

/**
 * The root of all failures that Quorate reports.
 *
 * <p>{@link #outcome()} tells the caller whether the operation took effect. Each message says what happened and what to
 * do next.
 */
public abstract class QuorateException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The conclusion that the caller of a failed operation may draw. */
    public enum Outcome {
        /** The operation certainly had no effect. */
        DID_NOT_HAPPEN,
        /** The operation may or may not have had its effect: read before retrying. */
        UNKNOWN,
        /** The session or lease that the operation needed has ended. */
        GONE
    }

    private final Outcome outcome;

    /**
     * Creates an exception whose message escapes foreign text.
     *
     * @param message what happened and what to do next, without secrets; foreign text in it is escaped
     */
    protected QuorateException(Outcome outcome, String message, @Nullable Throwable cause) {
        super(printable(message), cause);
        this.outcome = outcome;
    }

    /** Returns what the caller may conclude. */
    public final Outcome outcome() {
        return outcome;
    }
}
