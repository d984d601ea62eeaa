package io.quorate.breaker;

import io.quorate.Bytes;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.internal.Durations;
import io.quorate.recipe.Fields;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state that all instances of a breaker share: the value of its state entry.
 *
 * <p>Operators can read it with a tool of the backend. The first line contains the version. Instances never overwrite a
 * value of another version.
 *
 * @param overrides the number of overrides so far, which identifies the present one
 * @param override the override that holds, if there is one
 * @param overriddenAtMillis the wall clock of the client that set the override; 0 without an override
 */
record SharedState(
        CircuitState circuitState, long overrides, @Nullable ManualOverride override, long overriddenAtMillis) {

    /** The state before an instance has written one. */
    static final SharedState INITIAL = new SharedState(CircuitState.INITIAL, 0, null, 0);

    private static final String HEADING = "quorate breaker 1";

    /** Larger than any number that an instance writes, and safe from overflows. */
    private static final long MAX_NUMBER = 1L << 62;

    SharedState to(CircuitBreaker.State next) {
        return new SharedState(circuitState.to(next), overrides, override, overriddenAtMillis);
    }

    SharedState overriddenBy(ManualOverride next, long wallMillis) {
        return new SharedState(circuitState, overrides + 1, next, wallMillis);
    }

    /** Returns the age of the override by the wall clock, or zero if that clock is behind. */
    Duration overrideAge(long wallMillis) {
        return Durations.capped(Duration.ofMillis(Math.max(0, wallMillis - overriddenAtMillis)));
    }

    Optional<Instant> overrideEndsAt() {
        return Optional.ofNullable(override)
                .map(present -> Instant.ofEpochMilli(overriddenAtMillis).plus(present.timeToLive()));
    }

    SharedState withoutOverride() {
        return new SharedState(circuitState, overrides, null, 0);
    }

    Bytes encode() {
        Fields fields = new Fields().put("state", circuitState.state().name()).put("epoch", circuitState.epoch());
        if (!circuitState.isClosed()) {
            fields.put("round", circuitState.round());
        }
        fields.put("overrides", overrides);
        if (override != null) {
            fields.put("override", override.mode().name())
                    .put("timeToLiveMillis", override.timeToLive().toMillis())
                    .put("atMillis", overriddenAtMillis)
                    .put("reason", override.reason());
        }
        return fields.format(HEADING);
    }

    /**
     * Reads a value.
     *
     * @throws IllegalArgumentException if it is malformed or of another version
     */
    static SharedState decode(@Nullable Bytes value) {
        if (value == null) {
            // An entry without a value is only the parent of others.
            return INITIAL;
        }
        Fields fields = Fields.parse(HEADING, value)
                .orElseThrow(() -> new IllegalArgumentException("the value does not begin with " + HEADING));
        ManualOverride override = override(fields);
        return new SharedState(
                circuitState(fields),
                number(fields, "overrides"),
                override,
                override == null ? 0 : number(fields, "atMillis"));
    }

    private static CircuitState circuitState(Fields fields) {
        CircuitBreaker.State state = CircuitBreaker.State.valueOf(text(fields, "state"));
        return new CircuitState(
                state, number(fields, "epoch"), state == CircuitBreaker.State.CLOSED ? 0 : round(fields));
    }

    private static int round(Fields fields) {
        long round = number(fields, "round");
        if (round > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("round is too large");
        }
        return (int) round;
    }

    private static @Nullable ManualOverride override(Fields fields) {
        if (fields.find("override").isEmpty()) {
            return null;
        }
        return new ManualOverride(
                ManualOverride.Mode.valueOf(text(fields, "override")),
                text(fields, "reason"),
                Duration.ofMillis(number(fields, "timeToLiveMillis")));
    }

    private static long number(Fields fields, String name) {
        long number = Long.parseLong(text(fields, name));
        if (number < 0 || number > MAX_NUMBER) {
            throw new IllegalArgumentException(name + " is out of range");
        }
        return number;
    }

    private static String text(Fields fields, String name) {
        return fields.find(name).orElseThrow(() -> new IllegalArgumentException(name + " is missing"));
    }
}
