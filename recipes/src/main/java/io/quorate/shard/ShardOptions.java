package io.quorate.shard;

import io.quorate.leader.LeaderElection;
import java.time.Duration;
import java.util.Optional;

/**
 * How an instance takes part in the ownership of shards.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
public final class ShardOptions {

    /** The default of {@link #closeGrace()}: 10 seconds. */
    public static final Duration DEFAULT_CLOSE_GRACE = Duration.ofSeconds(10);

    /** The default of {@link #failurePause()}: 30 seconds. */
    public static final Duration DEFAULT_FAILURE_PAUSE = Duration.ofSeconds(30);

    /** The largest {@link #weight()}. */
    public static final int MAX_WEIGHT = 1_000;

    private static final Duration MAX_GRACE = Duration.ofDays(1);

    private final Optional<String> address;
    private final int weight;
    private final Duration returnGrace;
    private final Duration closeGrace;
    private final Duration failurePause;

    private ShardOptions(Builder from) {
        this.address = from.address;
        this.weight = from.weight;
        this.returnGrace = from.returnGrace;
        this.closeGrace = from.closeGrace;
        this.failurePause = from.failurePause;
        // An owner announces its address as a candidate for leadership does, whose options check it.
        address.ifPresent(text -> LeaderElection.builder("").address(text));
        if (weight < 1 || weight > MAX_WEIGHT) {
            throw new IllegalArgumentException("the weight must be 1 to " + MAX_WEIGHT + ", but is " + weight);
        }
        checkGrace("return grace", returnGrace);
        checkGrace("close grace", closeGrace);
        if (failurePause.isNegative() || failurePause.isZero() || failurePause.compareTo(MAX_GRACE) > 0) {
            throw new IllegalArgumentException(
                    "the failure pause must be positive and at most " + MAX_GRACE + ", but is " + failurePause);
        }
    }

    private static void checkGrace(String name, Duration grace) {
        if (grace.isNegative() || grace.compareTo(MAX_GRACE) > 0) {
            throw new IllegalArgumentException("the " + name + " must be 0 to " + MAX_GRACE + ", but is " + grace);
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

    /** Returns the value of {@link Builder#address}. */
    public Optional<String> address() {
        return address;
    }

    /** Returns the value of {@link Builder#weight}. */
    public int weight() {
        return weight;
    }

    /** Returns the value of {@link Builder#returnGrace}. */
    public Duration returnGrace() {
        return returnGrace;
    }

    /** Returns the value of {@link Builder#closeGrace}. */
    public Duration closeGrace() {
        return closeGrace;
    }

    /** Returns the value of {@link Builder#failurePause}. */
    public Duration failurePause() {
        return failurePause;
    }

    @Override
    public String toString() {
        return "ShardOptions[address=" + address + ", weight=" + weight + ", returnGrace=" + returnGrace
                + ", closeGrace=" + closeGrace + ", failurePause=" + failurePause + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private Optional<String> address = Optional.empty();
        private int weight = 1;
        private Duration returnGrace = Duration.ZERO;
        private Duration closeGrace = DEFAULT_CLOSE_GRACE;
        private Duration failurePause = DEFAULT_FAILURE_PAUSE;

        private Builder() {}

        private Builder(ShardOptions from) {
            this.address = from.address;
            this.weight = from.weight;
            this.returnGrace = from.returnGrace;
            this.closeGrace = from.closeGrace;
            this.failurePause = from.failurePause;
        }

        /**
         * Sets the address at which clients of the service reach this instance, such as {@code 10.0.0.7:8080}; at most
         * 255 printable characters. By default there is none.
         */
        public Builder address(String value) {
            this.address = Optional.of(value);
            return this;
        }

        /** Sets how many shards this instance gets in proportion to others; 1 to {@value #MAX_WEIGHT}, 1 by default. */
        public Builder weight(int value) {
            this.weight = value;
            return this;
        }

        /**
         * Sets how long the shards of this instance are reserved after it has disappeared, for an instance with the
         * same owner name; 0 to 1 day, 0 by default. A restart within that time moves no shard. Meanwhile no instance
         * serves them.
         */
        public Builder returnGrace(Duration value) {
            this.returnGrace = value;
            return this;
        }

        /**
         * Sets how long a hand-over waits for the end of a body; 0 to 1 day, 10 seconds by default.
         * {@link ShardOwner#close()} can take twice this time.
         */
        public Builder closeGrace(Duration value) {
            this.closeGrace = value;
            return this;
        }

        /**
         * Sets how long this instance leaves a shard that has failed on it to the others; positive and at most 1 day,
         * 30 seconds by default. Then it takes shards again. If one fails again, the pause doubles, up to 16 times this
         * value.
         */
        public Builder failurePause(Duration value) {
            this.failurePause = value;
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range, naming it
         */
        public ShardOptions build() {
            return new ShardOptions(this);
        }
    }
}
