package io.quorate.leader;

import io.quorate.internal.Printable;
import io.quorate.lease.Lease.SuspensionPolicy;
import java.time.Duration;
import java.util.Optional;

/**
 * How a latch behaves.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
public final class LeaderLatchOptions {

    /** The default of {@link #retryDelay()}: 100 ms. */
    public static final Duration DEFAULT_RETRY_DELAY = Duration.ofMillis(100);

    /** The default of {@link #maxRetryDelay()}: 10 seconds. */
    public static final Duration DEFAULT_MAX_RETRY_DELAY = Duration.ofSeconds(10);

    private static final int MAX_ADDRESS = 255;

    private final Optional<String> address;
    private final SuspensionPolicy suspensionPolicy;
    private final Duration retryDelay;
    private final Duration maxRetryDelay;

    private LeaderLatchOptions(Builder from) {
        this.address = from.address;
        this.suspensionPolicy = from.suspensionPolicy;
        this.retryDelay = from.retryDelay;
        this.maxRetryDelay = from.maxRetryDelay;
        check(address, retryDelay, maxRetryDelay);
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

    /** Returns the value of {@link Builder#suspensionPolicy}. */
    public SuspensionPolicy suspensionPolicy() {
        return suspensionPolicy;
    }

    /** Returns the value of {@link Builder#retryDelay}. */
    public Duration retryDelay() {
        return retryDelay;
    }

    /** Returns the value of {@link Builder#maxRetryDelay}. */
    public Duration maxRetryDelay() {
        return maxRetryDelay;
    }

    static void check(Optional<String> address, Duration first, Duration longest) {
        if (address.filter(text -> text.isBlank() || text.length() > MAX_ADDRESS || !Printable.isPrintable(text))
                .isPresent()) {
            throw new IllegalArgumentException("the address must have 1 to " + MAX_ADDRESS
                    + " characters, none of them a control character or an invisible one");
        }
        if (first.isNegative() || first.isZero()) {
            throw new IllegalArgumentException("the retry delay must be positive, but is " + first);
        }
        if (longest.compareTo(first) < 0) {
            throw new IllegalArgumentException(
                    "the longest retry delay must be at least the first, " + first + ", but is " + longest);
        }
    }

    @Override
    public String toString() {
        return "LeaderLatchOptions[address=" + address + ", suspensionPolicy=" + suspensionPolicy + ", retryDelay="
                + retryDelay + ", maxRetryDelay=" + maxRetryDelay + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private Optional<String> address = Optional.empty();
        private SuspensionPolicy suspensionPolicy = SuspensionPolicy.UNTIL_DEADLINE;
        private Duration retryDelay = DEFAULT_RETRY_DELAY;
        private Duration maxRetryDelay = DEFAULT_MAX_RETRY_DELAY;

        private Builder() {}

        private Builder(LeaderLatchOptions from) {
            this.address = from.address;
            this.suspensionPolicy = from.suspensionPolicy;
            this.retryDelay = from.retryDelay;
            this.maxRetryDelay = from.maxRetryDelay;
        }

        /**
         * Sets the address at which others can reach this candidate once it leads, such as {@code 10.0.0.7:8080}; at
         * most 255 printable characters. {@link io.quorate.lease.Contender#address()} shows it. By default there is
         * none.
         */
        public Builder address(String value) {
            this.address = Optional.of(value);
            return this;
        }

        /**
         * Sets what a leadership does while its session has no connection. By default it is held until its proven
         * deadline.
         */
        public Builder suspensionPolicy(SuspensionPolicy value) {
            this.suspensionPolicy = value;
            return this;
        }

        /**
         * Sets the pause after a failed attempt to queue up; positive, 100 ms by default. Each further failure doubles
         * it.
         */
        public Builder retryDelay(Duration value) {
            this.retryDelay = value;
            return this;
        }

        /** Sets the longest such pause; at least the first one, 10 seconds by default. */
        public Builder maxRetryDelay(Duration value) {
            this.maxRetryDelay = value;
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range, naming it
         */
        public LeaderLatchOptions build() {
            return new LeaderLatchOptions(this);
        }
    }
}
