package io.quorate.breaker;

import static java.util.Objects.requireNonNull;

import io.quorate.Incubating;
import io.quorate.internal.Durations;
import io.quorate.spi.kit.Bounds;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a {@link GuardedBackend} judges the backend behind it. A setting that {@link CircuitBreakerOptions} has too bears
 * the same name there.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
@Incubating
public final class GuardedBackendOptions {

    private static final Duration MILLISECOND = Duration.ofMillis(1);

    /** A copy of the builder, which never changes. */
    private final Builder values;

    private GuardedBackendOptions(Builder from) {
        this.values = new Builder(from);
        if (values.name.isBlank()) {
            throw new IllegalArgumentException("name must not be blank: it identifies the backend in events");
        }
        checkAtLeast("minimumNumberOfCalls", values.minimumNumberOfCalls, 1);
        if (!(values.failureRateThreshold >= 1 && values.failureRateThreshold <= 100)) {
            throw new IllegalArgumentException("failureRateThreshold must be a percentage between 1 and 100, but is "
                    + values.failureRateThreshold);
        }
        Bounds.requireBetween("rollingWindow", values.rollingWindow, Duration.ofSeconds(2), Duration.ofMinutes(5));
        if (!values.rollingWindow.equals(Duration.ofSeconds(values.rollingWindow.toSeconds()))) {
            throw new IllegalArgumentException(
                    "rollingWindow is in whole seconds, but is " + Durations.format(values.rollingWindow));
        }
        Bounds.requireBetween(
                "slowCallDurationThreshold",
                values.slowCallDurationThreshold,
                MILLISECOND,
                values.rollingWindow.dividedBy(2));
        checkAtLeast("minimumServingMembers", values.minimumServingMembers, 0);
        checkAtLeast("maximumConnections", values.maximumConnections, 1);
        Bounds.requireBetween("describeInterval", values.describeInterval, Duration.ofMillis(10), Duration.ofHours(1));
        Bounds.requireBetween(
                "maxWaitDurationInOpenState", values.maxWaitDurationInOpenState, MILLISECOND, Duration.ofDays(1));
        Bounds.requireBetween(
                "waitDurationInOpenState",
                values.waitDurationInOpenState,
                MILLISECOND,
                values.maxWaitDurationInOpenState);
    }

    /** Returns a builder with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder that begins with these options. */
    public Builder toBuilder() {
        return new Builder(values);
    }

    /** Returns the value of {@link Builder#name}. */
    public String name() {
        return values.name;
    }

    /** Returns the value of {@link Builder#minimumNumberOfCalls}. */
    public int minimumNumberOfCalls() {
        return values.minimumNumberOfCalls;
    }

    /** Returns the value of {@link Builder#failureRateThreshold}. */
    public double failureRateThreshold() {
        return values.failureRateThreshold;
    }

    /** Returns the value of {@link Builder#slowCallDurationThreshold}. */
    public Duration slowCallDurationThreshold() {
        return values.slowCallDurationThreshold;
    }

    /** Returns the value of {@link Builder#rollingWindow}. */
    public Duration rollingWindow() {
        return values.rollingWindow;
    }

    /** Returns the value of {@link Builder#minimumServingMembers}. */
    public int minimumServingMembers() {
        return values.minimumServingMembers;
    }

    /** Returns the value of {@link Builder#maximumConnections}. */
    public int maximumConnections() {
        return values.maximumConnections;
    }

    /** Returns the value of {@link Builder#describeInterval}. */
    public Duration describeInterval() {
        return values.describeInterval;
    }

    /** Returns the value of {@link Builder#waitDurationInOpenState}. */
    public Duration waitDurationInOpenState() {
        return values.waitDurationInOpenState;
    }

    /** Returns the value of {@link Builder#maxWaitDurationInOpenState}. */
    public Duration maxWaitDurationInOpenState() {
        return values.maxWaitDurationInOpenState;
    }

    private static void checkAtLeast(String component, int value, int min) {
        if (value < min) {
            throw new IllegalArgumentException(component + " must be at least " + min + ", but is " + value);
        }
    }

    /** Returns whether all options are equal. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GuardedBackendOptions options && asList().equals(options.asList());
    }

    @Override
    public int hashCode() {
        return asList().hashCode();
    }

    private List<Object> asList() {
        return List.of(
                values.name,
                values.minimumNumberOfCalls,
                values.failureRateThreshold,
                values.slowCallDurationThreshold,
                values.rollingWindow,
                values.minimumServingMembers,
                values.maximumConnections,
                values.describeInterval,
                values.waitDurationInOpenState,
                values.maxWaitDurationInOpenState);
    }

    @Override
    public String toString() {
        return "GuardedBackendOptions[name=" + values.name
                + ", minimumNumberOfCalls=" + values.minimumNumberOfCalls
                + ", failureRateThreshold=" + values.failureRateThreshold
                + ", slowCallDurationThreshold=" + Durations.format(values.slowCallDurationThreshold)
                + ", rollingWindow=" + Durations.format(values.rollingWindow)
                + ", minimumServingMembers=" + values.minimumServingMembers
                + ", maximumConnections=" + values.maximumConnections
                + ", describeInterval=" + Durations.format(values.describeInterval)
                + ", waitDurationInOpenState=" + Durations.format(values.waitDurationInOpenState)
                + ", maxWaitDurationInOpenState=" + Durations.format(values.maxWaitDurationInOpenState) + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private String name = "backend";
        private int minimumNumberOfCalls = 20;
        private double failureRateThreshold = 50;
        private Duration slowCallDurationThreshold = Duration.ofSeconds(2);
        private Duration rollingWindow = Duration.ofSeconds(10);
        private int minimumServingMembers = 0;
        private int maximumConnections = Integer.MAX_VALUE;
        private Duration describeInterval = Duration.ofSeconds(5);
        private Duration waitDurationInOpenState = Duration.ofSeconds(2);
        private Duration maxWaitDurationInOpenState = Duration.ofSeconds(30);

        private Builder() {}

        private Builder(Builder from) {
            this.name = from.name;
            this.minimumNumberOfCalls = from.minimumNumberOfCalls;
            this.failureRateThreshold = from.failureRateThreshold;
            this.slowCallDurationThreshold = from.slowCallDurationThreshold;
            this.rollingWindow = from.rollingWindow;
            this.minimumServingMembers = from.minimumServingMembers;
            this.maximumConnections = from.maximumConnections;
            this.describeInterval = from.describeInterval;
            this.waitDurationInOpenState = from.waitDurationInOpenState;
            this.maxWaitDurationInOpenState = from.maxWaitDurationInOpenState;
        }

        /** Sets the name of the backend in events and messages; not blank. */
        public Builder name(String value) {
            this.name = requireNonNull(value, "name");
            return this;
        }

        /**
         * Sets how many operations must have begun within the rolling window before their ratio counts; 1 or more, 20
         * by default.
         */
        public Builder minimumNumberOfCalls(int value) {
            this.minimumNumberOfCalls = value;
            return this;
        }

        /** Sets the percentage of failed and slow operations at which the guard opens; 1 to 100, 50 by default. */
        public Builder failureRateThreshold(double value) {
            this.failureRateThreshold = value;
            return this;
        }

        /**
         * Sets the time after which an operation counts as slow, whether it has ended or not. A probe must be answered
         * within it. Positive, at most half of the rolling window, 2 seconds by default.
         */
        public Builder slowCallDurationThreshold(Duration value) {
            this.slowCallDurationThreshold = requireNonNull(value, "slowCallDurationThreshold");
            return this;
        }

        /** Sets how long an operation counts; whole seconds, 2 seconds to 5 minutes, 10 seconds by default. */
        public Builder rollingWindow(Duration value) {
            this.rollingWindow = requireNonNull(value, "rollingWindow");
            return this;
        }

        /**
         * Sets how many members must serve. The default 0 stands for the majority of the members that the backend
         * lists.
         */
        public Builder minimumServingMembers(int value) {
            this.minimumServingMembers = value;
            return this;
        }

        /** Sets how many connections a member may have and still count as serving; 1 or more. */
        public Builder maximumConnections(int value) {
            this.maximumConnections = value;
            return this;
        }

        /**
         * Sets how often the guard checks the members, and how long a check may take; 10 milliseconds to an hour, 5
         * seconds by default. The guard opens after two checks in a row that find too few members.
         */
        public Builder describeInterval(Duration value) {
            this.describeInterval = requireNonNull(value, "describeInterval");
            return this;
        }

        /** Sets the time before the first probe; positive, 2 seconds by default. Each probe that fails doubles it. */
        public Builder waitDurationInOpenState(Duration value) {
            this.waitDurationInOpenState = requireNonNull(value, "waitDurationInOpenState");
            return this;
        }

        /**
         * Sets the longest time between two probes; at least the time before the first, at most a day, 30 seconds by
         * default.
         */
        public Builder maxWaitDurationInOpenState(Duration value) {
            this.maxWaitDurationInOpenState = requireNonNull(value, "maxWaitDurationInOpenState");
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range, naming it
         */
        public GuardedBackendOptions build() {
            return new GuardedBackendOptions(this);
        }
    }
}
