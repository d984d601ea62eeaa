package io.quorate.leader;

import io.quorate.lease.Lease.SuspensionPolicy;
import java.time.Duration;
import java.util.Optional;

/**
 * How an election behaves.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
public final class LeaderElectionOptions {

    /** The default of {@link #closeGrace()}: 10 seconds. */
    public static final Duration DEFAULT_CLOSE_GRACE = Duration.ofSeconds(10);

    private final Requeue requeue;
    private final Optional<Duration> stopGrace;
    private final Duration closeGrace;
    private final Optional<String> address;
    private final SuspensionPolicy suspensionPolicy;
    private final Duration retryDelay;
    private final Duration maxRetryDelay;

    private LeaderElectionOptions(Builder from) {
        this.requeue = from.requeue;
        this.stopGrace = from.stopGrace;
        this.closeGrace = from.closeGrace;
        this.address = from.address;
        this.suspensionPolicy = from.suspensionPolicy;
        this.retryDelay = from.retryDelay;
        this.maxRetryDelay = from.maxRetryDelay;
        LeaderLatchOptions.check(address, retryDelay, maxRetryDelay);
        if (closeGrace.isNegative()) {
            throw new IllegalArgumentException("the close grace must not be negative, but is " + closeGrace);
        }
        stopGrace.filter(Duration::isNegative).ifPresent(grace -> {
            throw new IllegalArgumentException("the stop grace must not be negative, but is " + grace);
        });
    }

    /** Returns a builder with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder that begins with these options. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Returns the value of {@link Builder#requeue}. */
    public Requeue requeue() {
        return requeue;
    }

    /** Returns the value of {@link Builder#stopGrace}. */
    public Optional<Duration> stopGrace() {
        return stopGrace;
    }

    /** Returns the value of {@link Builder#closeGrace}. */
    public Duration closeGrace() {
        return closeGrace;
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

    /** Whether an election continues after a term. */
    public enum Requeue {
        /** It joins the queue again after every term; after each failure of the body with a longer pause. */
        ALWAYS,
        /** It joins the queue again unless the body has failed by itself. */
        UNTIL_FAILURE,
        /** It leads for one term. A term that ends before its body begins does not count. */
        NEVER
    }

    @Override
    public String toString() {
        return "LeaderElectionOptions[requeue=" + requeue + ", stopGrace=" + stopGrace + ", closeGrace=" + closeGrace
                + ", address=" + address + ", suspensionPolicy=" + suspensionPolicy + ", retryDelay=" + retryDelay
                + ", maxRetryDelay=" + maxRetryDelay + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private Requeue requeue = Requeue.ALWAYS;
        private Optional<Duration> stopGrace = Optional.empty();
        private Duration closeGrace = DEFAULT_CLOSE_GRACE;
        private Optional<String> address = Optional.empty();
        private SuspensionPolicy suspensionPolicy = SuspensionPolicy.UNTIL_DEADLINE;
        private Duration retryDelay = LeaderLatchOptions.DEFAULT_RETRY_DELAY;
        private Duration maxRetryDelay = LeaderLatchOptions.DEFAULT_MAX_RETRY_DELAY;

        private Builder() {}

        private Builder(LeaderElectionOptions from) {
            this.requeue = from.requeue;
            this.stopGrace = from.stopGrace;
            this.closeGrace = from.closeGrace;
            this.address = from.address;
            this.suspensionPolicy = from.suspensionPolicy;
            this.retryDelay = from.retryDelay;
            this.maxRetryDelay = from.maxRetryDelay;
        }

        /** Sets whether the election continues after a term. */
        public Builder requeue(Requeue value) {
            this.requeue = value;
            return this;
        }

        /**
         * Sets how long before the end of its proof a body is asked to stop; not negative, and less than a quarter of
         * the session timeout. The default is a tenth of the session timeout.
         */
        public Builder stopGrace(Duration value) {
            this.stopGrace = Optional.of(value);
            return this;
        }

        /**
         * Sets how long the election waits for a body that has to stop before it hands over all the same; not negative,
         * 10 seconds by default. It applies to {@link LeaderElection#close()}, to {@link Leadership#stepDown()}, and to
         * a term that survives the outage for which its body was stopped.
         */
        public Builder closeGrace(Duration value) {
            this.closeGrace = value;
            return this;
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
         * Sets the pause after a body has returned, has failed, or could not queue up; positive, 100 ms by default.
         * Each further failure doubles it.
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
        public LeaderElectionOptions build() {
            return new LeaderElectionOptions(this);
        }
    }
}
