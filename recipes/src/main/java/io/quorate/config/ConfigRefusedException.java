package io.quorate.config;

import io.quorate.ForAuthors;
import io.quorate.Incubating;
import io.quorate.QuorateException;
import java.util.List;

/**
 * Thrown when the running instances of your application refuse a configuration update, or when none of them checks it
 * in time. Nothing was published. The message never contains secrets.
 */
public final class ConfigRefusedException extends QuorateException {

    private static final long serialVersionUID = 1L;

    private final transient ConfigCheck check;

    /** The reasons, which survive serialization. */
    private final String[] reasons;

    /** Creates an exception for the configuration with the given name. */
    @ForAuthors
    public ConfigRefusedException(String name, ConfigCheck check) {
        super(
                Outcome.DID_NOT_HAPPEN,
                "nothing was published to configuration '" + name + "': " + check + "; " + wayOut(check),
                null);
        this.check = check;
        this.reasons = check.reasons().toArray(String[]::new);
    }

    private static String wayOut(ConfigCheck check) {
        return check.answers().isEmpty() && !check.silent().isEmpty()
                ? "try again when an instance answers or the silent sessions have ended, allow more time with"
                        + " checkWithin, or skip the check with force()"
                : "correct the update, mark a new key as meant for a later release, or force it";
    }

    /**
     * Returns the reasons why the update was refused. A reason that comes from instances includes their names. The
     * wording may change.
     */
    public List<String> reasons() {
        return List.of(reasons);
    }

    /** Returns which instances have refused the update, and why. */
    @Incubating
    public ConfigCheck check() {
        return check;
    }
}
