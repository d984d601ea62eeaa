package io.quorate.config;

import io.quorate.ForAuthors;
import io.quorate.Incubating;
import io.quorate.QuorateException;
import java.util.List;

/** The running instances have refused an update, so nothing was published. The message never contains secrets. */
public final class ConfigRefusedException extends QuorateException {

    private static final long serialVersionUID = 1L;

    private final transient ConfigCheck check;

    /** The reasons, which survive serialization. */
    private final String[] reasons;

    /** Creates an exception for the configuration of a name. */
    @ForAuthors
    public ConfigRefusedException(String name, ConfigCheck check) {
        super(
                Outcome.DID_NOT_HAPPEN,
                "nothing was published to configuration '" + name + "': " + check
                        + "; correct the update, mark a new key as meant for a later release, or force it",
                null);
        this.check = check;
        this.reasons = check.reasons().toArray(String[]::new);
    }

    /** Returns why the update was refused, each reason with the instances that gave it. The wording may change. */
    public List<String> reasons() {
        return List.of(reasons);
    }

    /** Returns which instances have refused the update, and why. */
    @Incubating
    public ConfigCheck check() {
        return check;
    }
}
