package io.quorate.config.internal.publishing;

import io.quorate.QuorateException;
import io.quorate.SessionId;
import io.quorate.config.RolloutWithdrawnException;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a stage of a rollout cannot continue. It never reaches the caller: {@link RolloutRun} repeats the
 * stage, or withdraws the revision and throws a {@link RolloutWithdrawnException} with this message.
 */
final class StageFailure extends QuorateException {

    private static final long serialVersionUID = 1L;

    private final transient @Nullable SessionId absent;

    StageFailure(String reason) {
        this(reason, null);
    }

    /** Creates the failure for an instance that has left the canary. A rollout replaces one that has stopped. */
    StageFailure(String reason, @Nullable SessionId absent) {
        super(Outcome.DID_NOT_HAPPEN, reason, null);
        this.absent = absent;
    }

    /** Returns the instance that has left the canary, or null after any other failure. */
    @Nullable
    SessionId absent() {
        return absent;
    }
}
