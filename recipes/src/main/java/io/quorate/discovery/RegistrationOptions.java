package io.quorate.discovery;

import io.quorate.internal.Printable;
import java.time.Duration;
import java.util.Optional;

/**
 * How an instance takes part in a service.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
public final class RegistrationOptions {

    /** The default of {@link #weight()}. */
    public static final int DEFAULT_WEIGHT = 100;

    /** The largest {@link #weight()}. */
    public static final int MAX_WEIGHT = 1_000;

    /** The default of {@link #drainTime()}: 5 seconds. */
    public static final Duration DEFAULT_DRAIN_TIME = Duration.ofSeconds(5);

    private static final int MAX_ZONE = 64;
    private static final Duration MAX_DRAIN_TIME = Duration.ofHours(1);

    private final Optional<String> zone;
    private final int weight;
    private final Duration drainTime;

    private RegistrationOptions(Builder from) {
        this.zone = from.zone;
        this.weight = from.weight;
        this.drainTime = from.drainTime;
        checkZone(zone);
        if (weight < 1 || weight > MAX_WEIGHT) {
            throw new IllegalArgumentException("the weight must be 1 to " + MAX_WEIGHT + ", but is " + weight);
        }
        if (drainTime.isNegative() || drainTime.compareTo(MAX_DRAIN_TIME) > 0) {
            throw new IllegalArgumentException(
                    "the drain time must be 0 to " + MAX_DRAIN_TIME + ", but is " + drainTime);
        }
    }

    static void checkZone(Optional<String> zone) {
        if (zone.filter(text -> text.isBlank() || text.length() > MAX_ZONE || !Printable.isPrintable(text))
                .isPresent()) {
            throw new IllegalArgumentException("the zone must have 1 to " + MAX_ZONE
                    + " characters, none of them a control character or an invisible one");
        }
    }

    /** Returns a builder with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder that begins with these options. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Returns the value of {@link Builder#zone}. */
    public Optional<String> zone() {
        return zone;
    }

    /** Returns the value of {@link Builder#weight}. */
    public int weight() {
        return weight;
    }

    /** Returns the value of {@link Builder#drainTime}. */
    public Duration drainTime() {
        return drainTime;
    }

    @Override
    public String toString() {
        return "RegistrationOptions[zone=" + zone + ", weight=" + weight + ", drainTime=" + drainTime + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private Optional<String> zone = Optional.empty();
        private int weight = DEFAULT_WEIGHT;
        private Duration drainTime = DEFAULT_DRAIN_TIME;

        private Builder() {}

        private Builder(RegistrationOptions from) {
            this.zone = from.zone;
            this.weight = from.weight;
            this.drainTime = from.drainTime;
        }

        /**
         * Sets the zone that the instance runs in, such as {@code eu-west-1b}; 1 to 64 printable characters. Callers
         * prefer instances in their own zone. By default there is none.
         */
        public Builder zone(String value) {
            this.zone = Optional.of(value);
            return this;
        }

        /**
         * Sets how many calls this instance gets in proportion to others; 1 to {@value #MAX_WEIGHT},
         * {@value #DEFAULT_WEIGHT} by default. An instance with weight 10 gets a tenth of the calls of one with the
         * default.
         */
        public Builder weight(int value) {
            this.weight = value;
            return this;
        }

        /**
         * Sets how long the instance stays registered after it has been closed, marked as one that takes no new calls;
         * 0 to 1 hour, 5 seconds by default. Callers have this time to notice. With a shorter time, {@code close()}
         * still waits up to 2 seconds for the backend to confirm that the instance leaves.
         */
        public Builder drainTime(Duration value) {
            this.drainTime = value;
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range, naming it
         */
        public RegistrationOptions build() {
            return new RegistrationOptions(this);
        }
    }
}
