package io.quorate;

import io.quorate.internal.Durations;
import java.time.Duration;

/**
 * Thrown if you no longer hold a lock, permits or a leadership: the lease has ended, or the client could not renew it
 * in time. Another client may be the holder now, so stop the work that needs the lease. Writes that are checked against
 * the lease's guard or fencing token remain safe, because that check refuses a write that comes too late.
 *
 * <p>{@link io.quorate.lease.Lease#ensureHeld(Duration)} also throws this exception if the lease is still held but has
 * too little time left.
 */
public final class OwnershipLostException extends QuorateException {

    private static final long serialVersionUID = 1L;

    private final long token;

    /** Creates the exception from a description of the lost lease, its fencing token, and the cause of the loss. */
    public OwnershipLostException(String what, long token, String cause) {
        super(
                Outcome.GONE,
                what + " is not held any more (token " + token + "): " + cause
                        + "; stop the work under it and acquire again",
                null);
        this.token = token;
    }

    private OwnershipLostException(String message, long token) {
        super(Outcome.GONE, message, null);
        this.token = token;
    }

    /** Creates the exception for an ownership that is held still, but proven for less time than was asked for. */
    @ForAuthors
    public static OwnershipLostException provenTooShortly(
            String what, long token, Duration remaining, Duration atLeast) {
        return new OwnershipLostException(
                what + " (token " + token + ") is guaranteed for only " + Durations.format(remaining)
                        + " more, not for " + Durations.format(atLeast)
                        + "; wait for a renewal, or begin nothing that takes longer",
                token);
    }

    /** Creates the exception for a token that a resource refuses, because a later holder has used the resource. */
    @ForAuthors
    public static OwnershipLostException stale(long token, long highest) {
        return new OwnershipLostException(
                "token " + token + " is stale: a holder with token " + highest
                        + " has used the resource; stop what was done under the old token and acquire again",
                token);
    }

    /** Returns the fencing token of the lost lease. */
    public long token() {
        return token;
    }
}
