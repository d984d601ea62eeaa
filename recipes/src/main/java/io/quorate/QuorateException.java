package io.quorate;

import static io.quorate.internal.Printable.printable;

import org.jspecify.annotations.Nullable;

/**
 * The base class of the unchecked exceptions with which Quorate reports a failed operation. Each message says what
 * happened and what to do next. {@link #outcome()} says whether the failed operation may have taken effect:
 *
 * <pre>{@code
 * try {
 *     quorate.commit(commit);
 * } catch (QuorateException e) {
 *     if (e.outcome() == QuorateException.Outcome.UNKNOWN) {
 *         checkWhetherTheOrderWasStored();
 *     } else {
 *         throw e;
 *     }
 * }
 * }</pre>
 */
public abstract class QuorateException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The conclusion that the caller of a failed operation may draw. */
    public enum Outcome {
        /** The operation certainly had no effect. */
        DID_NOT_HAPPEN,
        /** The operation may or may not have taken effect. Read the data to find out before you retry. */
        UNKNOWN,
        /** The session or lease that the operation needed has ended. */
        GONE
    }

    private final Outcome outcome;

    /**
     * Creates an exception, and escapes unprintable characters in its message so that it is safe to log.
     *
     * @param message what happened and what to do next; it must not contain secrets
     */
    protected QuorateException(Outcome outcome, String message, @Nullable Throwable cause) {
        super(printable(message), cause);
        this.outcome = outcome;
    }

    /** Returns what you can conclude about the effect of the failed operation. */
    public final Outcome outcome() {
        return outcome;
    }
}
