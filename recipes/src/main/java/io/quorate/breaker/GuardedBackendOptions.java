package io.quorate.breaker;

import static java.util.Objects.requireNonNull;

import io.quorate.Incubating;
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
        checkAtLeast("requestVolumeThreshold", values.requestVolumeThreshold, 1);
        if (!(values.failureRatio > 0 && values.failureRatio <= 1)) {
            throw new IllegalArgumentException(
                    "failureRatio must be above 0 and at most 1, but is " + values.failureRatio);
        }
        Bounds.requireBetween("rollingWindow", values.rollingWindow, Duration.ofSeconds(2), Duration.ofMinutes(5));
        if (!values.rollingWindow.equals(Duration.ofSeconds(values.rollingWindow.toSeconds()))) {
            throw new IllegalArgumentException("rollingWindow is in whole seconds, but is " + values.rollingWindow);
        }
        Bounds.requireBetween(
                "minimumResponseTime", values.minimumResponseTime, MILLISECOND, values.rollingWindow.dividedBy(2));
        checkAtLeast("minimumServingMembers", values.minimumServingMembers, 0);
        checkAtLeast("maximumConnections", values.maximumConnections, 1);
        Bounds.requireBetween("describeInterval", values.describeInterval, Duration.ofMillis(10), Duration.ofHours(1));
        Bounds.requireBetween(
                "maximumOpenCircuitDuration", values.maximumOpenCircuitDuration, MILLISECOND, Duration.ofDays(1));
        Bounds.requireBetween(
                "openCircuitDuration", values.openCircuitDuration, MILLISECOND, values.maximumOpenCircuitDuration);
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

    /** Returns the value of {@link Builder#requestVolumeThreshold}. */
    public int requestVolumeThreshold() {
        return values.requestVolumeThreshold;
    }

    /** Returns the value of {@link Builder#failureRatio}. */
    public double failureRatio() {
        return values.failureRatio;
    }

    /** Returns the value of {@link Builder#minimumResponseTime}. */
    public Duration minimumResponseTime() {
        return values.minimumResponseTime;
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

    /** Returns the value of {@link Builder#openCircuitDuration}. */
    public Duration openCircuitDuration() {
        return values.openCircuitDuration;
    }

    /** Returns the value of {@link Builder#maximumOpenCircuitDuration}. */
    public Duration maximumOpenCircuitDuration() {
        return values.maximumOpenCircuitDuration;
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
                values.requestVolumeThreshold,
                values.failureRatio,
                values.minimumResponseTime,
                values.rollingWindow,
                values.minimumServingMembers,
                values.maximumConnections,
                values.describeInterval,
                values.openCircuitDuration,
                values.maximumOpenCircuitDuration);
    }

    @Override
    public String toString() {
        return "GuardedBackendOptions[name=" + values.name + ", requestVolumeThreshold=" + values.requestVolumeThreshold
                + ", failureRatio=" + values.failureRatio + ", minimumResponseTime=" + values.minimumResponseTime
                + ", rollingWindow="
                + values.rollingWindow + ", minimumServingMembers=" + values.minimumServingMembers
                + ", maximumConnections="
                + values.maximumConnections + ", describeInterval=" + values.describeInterval + ", openCircuitDuration="
                + values.openCircuitDuration
                + ", maximumOpenCircuitDuration=" + values.maximumOpenCircuitDuration + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private String name = "backend";
        private int requestVolumeThreshold = 20;
        private double failureRatio = 0.5;
        private Duration minimumResponseTime = Duration.ofSeconds(2);
        private Duration rollingWindow = Duration.ofSeconds(10);
        private int minimumServingMembers = 0;
        private int maximumConnections = Integer.MAX_VALUE;
        private Duration describeInterval = Duration.ofSeconds(5);
        private Duration openCircuitDuration = Duration.ofSeconds(2);
        private Duration maximumOpenCircuitDuration = Duration.ofSeconds(30);

        private Builder() {}

        private Builder(Builder from) {
            this.name = from.name;
            this.requestVolumeThreshold = from.requestVolumeThreshold;
            this.failureRatio = from.failureRatio;
            this.minimumResponseTime = from.minimumResponseTime;
            this.rollingWindow = from.rollingWindow;
            this.minimumServingMembers = from.minimumServingMembers;
            this.maximumConnections = from.maximumConnections;
            this.describeInterval = from.describeInterval;
            this.openCircuitDuration = from.openCircuitDuration;
            this.maximumOpenCircuitDuration = from.maximumOpenCircuitDuration;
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
        public Builder requestVolumeThreshold(int value) {
            this.requestVolumeThreshold = value;
            return this;
        }

        /**
         * Sets the share of failed and slow operations at which the guard opens; above 0, at most 1, 0.5 by default.
         */
        public Builder failureRatio(double value) {
            this.failureRatio = value;
            return this;
        }

        /**
         * Sets the time after which an operation counts as slow, whether it has ended or not. A probe must be answered
         * within it. Positive, at most half of the rolling window, 2 seconds by default.
         */
        public Builder minimumResponseTime(Duration value) {
            this.minimumResponseTime = requireNonNull(value, "minimumResponseTime");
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
        public Builder openCircuitDuration(Duration value) {
            this.openCircuitDuration = requireNonNull(value, "openCircuitDuration");
            return this;
        }

        /**
         * Sets the longest time between two probes; at least the time before the first, at most a day, 30 seconds by
         * default.
         */
        public Builder maximumOpenCircuitDuration(Duration value) {
            this.maximumOpenCircuitDuration = requireNonNull(value, "maximumOpenCircuitDuration");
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
