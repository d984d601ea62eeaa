package io.quorate;

/**
 * Thrown if a request exceeds a size limit, such as the number of bytes in a value or the number of operations in a
 * commit. The request had no effect. {@link io.quorate.spi.Capabilities} describes the backend's limits.
 */
public final class TooLargeException extends QuorateException {

    private static final long serialVersionUID = 1L;

    private final long limit;
    private final long actual;

    /** Creates the exception from a description of what was counted, the limit, and the actual count. */
    public TooLargeException(String what, long limit, long actual) {
        this(what, limit, actual, "split them up");
    }

    /** Creates the exception for a request that must not be split. The advice says what to do instead. */
    public TooLargeException(String what, long limit, long actual, String advice) {
        super(
                Outcome.DID_NOT_HAPPEN,
                "too many " + what + ": at most " + limit + " are allowed, but there are " + actual + "; " + advice,
                null);
        this.limit = limit;
        this.actual = actual;
    }

    /** Returns the limit that was exceeded. The exception's message names the unit. */
    public long limit() {
        return limit;
    }

    /** Returns the actual size, in the same unit as {@link #limit()}. */
    public long actual() {
        return actual;
    }
}
