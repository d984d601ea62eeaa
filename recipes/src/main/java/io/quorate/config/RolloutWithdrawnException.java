package io.quorate.config;

import static io.quorate.internal.Printable.printable;

import io.quorate.ForAuthors;
import io.quorate.Incubating;
import io.quorate.QuorateException;
import org.jspecify.annotations.Nullable;

/**
 * A rollout has ended before its revision was published, and its instances return to the published one. The message
 * never contains secrets.
 */
@Incubating
public final class RolloutWithdrawnException extends QuorateException {

    private static final long serialVersionUID = 1L;

    private final long revision;
    private final String reason;

    /** Creates an exception that escapes foreign text in the reason. */
    @ForAuthors
    public RolloutWithdrawnException(long revision, String reason, @Nullable Throwable cause) {
        super(Outcome.DID_NOT_HAPPEN, "the rollout of revision " + revision + " was withdrawn: " + reason, cause);
        this.revision = revision;
        this.reason = printable(reason);
    }

    /** Returns the revision that was withdrawn. The history lists it with the reason. */
    public long revision() {
        return revision;
    }

    /** Returns the cause, such as {@code shop-7 is unhealthy: the breaker 'payments' is open}. */
    public String reason() {
        return reason;
    }
}
