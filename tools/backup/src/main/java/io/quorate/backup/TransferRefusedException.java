package io.quorate.backup;

import io.quorate.ForAuthors;
import io.quorate.Incubating;
import io.quorate.QuorateException;

/** A backup, a restore or a move cannot be done as it was requested. The message says what to do. */
@Incubating
public final class TransferRefusedException extends QuorateException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. */
    @ForAuthors
    public TransferRefusedException(String message) {
        super(Outcome.DID_NOT_HAPPEN, message, null);
    }
}
