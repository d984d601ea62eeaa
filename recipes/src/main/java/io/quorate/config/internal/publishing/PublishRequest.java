package io.quorate.config.internal.publishing;

import io.quorate.InvalidKeyException;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.UpdateParts;
import io.quorate.internal.Printable;
import java.util.List;
import java.util.Optional;

/**
 * An update that is about to be published, by itself or as a stage of a rollout.
 *
 * @param canary chooses the instances that get the revision; empty for all
 * @param rollout the name of the entry that the rollout's session owns; empty outside a rollout
 * @param continuesRollout whether this is a stage of a rollout after the first one
 */
record PublishRequest(ConfigUpdate update, Optional<CanaryTarget> canary, String rollout, boolean continuesRollout) {

    private static final int MAX_KEY = 1024;

    /** Returns the request for a user's update. Refuses an empty update and an invalid key before anything is sent. */
    static PublishRequest of(ConfigUpdate update) {
        UpdateParts parts = UpdateParts.of(update);
        if (parts.changes().isEmpty()
                && parts.base() == UpdateParts.Base.PUBLISHED
                && parts.historyLimit().isEmpty()) {
            throw new IllegalArgumentException(
                    "the update sets and removes no key; a ConfigUpdate is immutable, so use the result of set(…)");
        }
        parts.changes().forEach((key, value) -> {
            if (value.isPresent() && (key.isEmpty() || key.length() > MAX_KEY || !Printable.isPrintable(key))) {
                throw new InvalidKeyException(
                        key, "a key has 1 to " + MAX_KEY + " characters, and no control characters", 0);
            }
        });
        List<String> names = parts.canaryNames();
        Optional<CanaryTarget> canary = names.isEmpty()
                ? parts.canarySize().map(CanaryTarget.Share::new)
                : Optional.of(new CanaryTarget.Named(names));
        return new PublishRequest(update, canary, "", false);
    }
}
