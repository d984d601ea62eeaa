package io.quorate.discovery;

import io.quorate.Incubating;
import io.quorate.QuorateException;
import org.jspecify.annotations.Nullable;

/** A service has no instance that a call could go to, or its instances are not known yet. The call was not made. */
@Incubating
public final class NoInstanceException extends QuorateException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message gives the reason. */
    public NoInstanceException(String message, @Nullable Throwable cause) {
        super(Outcome.DID_NOT_HAPPEN, message, cause);
    }
}
