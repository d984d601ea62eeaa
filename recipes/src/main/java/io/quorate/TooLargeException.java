package io.quorate;

/** A request exceeds one of the backend's {@link io.quorate.spi.Capabilities}. Nothing happened. */
public final class TooLargeException extends QuorateException {

    private static final long serialVersionUID = 1L;

    private final long limit;
    private final long actual;

    /** Creates the exception from what was measured, the most that is allowed, and how much it was. */
    public TooLargeException(String what, long limit, long actual) {
        super(
                Outcome.DID_NOT_HAPPEN,
                "too many " + what + ": at most " + limit + " are allowed, but there are " + actual + "; split them up",
                null);
        this.limit = limit;
        this.actual = actual;
    }

    /** Returns the most that is allowed. */
    public long limit() {
        return limit;
    }

    /** Returns how much it was. */
    public long actual() {
        return actual;
    }
}
