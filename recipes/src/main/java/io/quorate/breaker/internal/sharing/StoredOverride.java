package io.quorate.breaker.internal.sharing;

import io.quorate.Bytes;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.recipe.Fields;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An override as the backend stores it.
 *
 * @param atMillis the wall clock of the client that has set it
 */
record StoredOverride(ManualOverride override, long atMillis) {

    private static final String HEADING = "quorate breaker override 1";

    Instant endsAt() {
        return Instant.ofEpochMilli(atMillis).plus(override.timeToLive());
    }

    Bytes encode() {
        return new Fields()
                .put("mode", override.mode().name())
                .put("timeToLiveMillis", override.timeToLive().toMillis())
                .put("atMillis", atMillis)
                .put("reason", override.reason())
                .format(HEADING);
    }

    /** Reads a value; empty if this version does not understand it. */
    static Optional<StoredOverride> decode(@Nullable Bytes value) {
        try {
            return Optional.ofNullable(value)
                    .flatMap(present -> Fields.parse(HEADING, present))
                    .map(fields -> new StoredOverride(
                            new ManualOverride(
                                    ManualOverride.Mode.valueOf(fields.get("mode")),
                                    fields.get("reason"),
                                    Duration.ofMillis(fields.number("timeToLiveMillis"))),
                            Math.max(0, fields.number("atMillis"))));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
