package io.quorate.barrier;

import io.quorate.Incubating;
import io.quorate.QuorateException;

/** A party of a barrier was lost before all had left together. Do not rely on the work of the others in this round. */
@Incubating
public final class RoundBrokenException extends QuorateException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message names the barrier and the reason. */
    public RoundBrokenException(String barrier, String reason) {
        super(
                Outcome.GONE,
                "the round of " + barrier + " is broken: " + reason
                        + "; do not rely on what the others did in it, and enter again",
                null);
    }
}
