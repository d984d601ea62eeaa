package io.quorate.config;

import io.quorate.QuorateException;

/** The running instances have refused an update, so nothing was published. The message never contains secrets. */
public final class ConfigRefusedException extends QuorateException {

    private static final long serialVersionUID = 1L;

    private final transient ConfigCheck check;

    ConfigRefusedException(String name, ConfigCheck check) {
        super(
                Outcome.DID_NOT_HAPPEN,
                "nothing was published to configuration '" + name + "': " + check
                        + "; correct the update, mark a new key as meant for a later release, or force it",
                null);
        this.check = check;
    }

    /** Returns which instances have refused the update, and why. */
    public ConfigCheck check() {
        return check;
    }
}
