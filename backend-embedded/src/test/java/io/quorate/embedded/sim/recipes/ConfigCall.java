package io.quorate.embedded.sim.recipes;

import io.quorate.config.ConfigUpdate;
import io.quorate.config.UpdateParts;
import java.util.Optional;

/** One call of a publisher, and what its caller knows about it. */
final class ConfigCall {

    /** The key of a value that passes the check, and then makes an instance fail. */
    static final String HARMFUL = "harmful";

    enum Kind {
        PUBLISH,
        FORCE,
        ROLLBACK,
        CANARY,
        ROLLOUT,
        PROMOTE,
        /** Gives the running canary to other instances. */
        WIDEN,
        WITHDRAW
    }

    enum Result {
        OPEN,
        CONFIRMED,
        /** The caller was told that the call had no effect. */
        FAILED,
        /** The caller of a rollout was told that its canary is over, and was not published. */
        WITHDRAWN,
        CANCELLED,
        UNKNOWN
    }

    /** Unique. It is the comment of the revision that the call creates. */
    final String name;

    final Kind kind;
    final ConfigUpdate update;

    /** The revision to roll back to, to promote or to widen; otherwise 0. */
    final long target;

    Result result = Result.OPEN;

    /** The committed index at the end of the call. */
    long endedAt = Long.MAX_VALUE;

    ConfigCall(String name, Kind kind, ConfigUpdate update, long target) {
        this.name = name;
        this.kind = kind;
        this.update = update.because(name);
        this.target = target;
    }

    boolean isHarmful() {
        return UpdateParts.of(update)
                .changes()
                .getOrDefault(HARMFUL, Optional.empty())
                .isPresent();
    }

    @Override
    public String toString() {
        return name + " (" + kind + (target == 0 ? "" : " " + target) + ", " + result + ")";
    }
}
