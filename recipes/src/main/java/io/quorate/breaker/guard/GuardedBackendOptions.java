package io.quorate.breaker.guard;

import static java.util.Objects.requireNonNull;

import io.quorate.Incubating;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.internal.Durations;
import io.quorate.spi.kit.Bounds;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * How a {@link GuardedBackend} judges the backend behind it.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
@Incubating
public final class GuardedBackendOptions {

    private static final CircuitBreakerOptions DEFAULT_CIRCUIT = CircuitBreakerOptions.builder()
            .slidingWindowType(CircuitBreakerOptions.SlidingWindowType.TIME_BASED)
            .slidingWindowSize(10)
            .slowCallDurationThreshold(Duration.ofSeconds(2))
            .trialTimeout(Duration.ofSeconds(2))
            .permittedNumberOfCallsInHalfOpenState(1)
            .waitIntervalFunctionInOpenState(attempt -> Duration.ofSeconds(Math.min(30, 1L << attempt)))
            .build();

    /** A copy of the builder, which never changes. */
    private final Builder values;

    private GuardedBackendOptions(Builder from) {
        this.values = new Builder(from);
        if (values.name.isBlank()) {
            throw new IllegalArgumentException("name must not be blank: it identifies the backend in events");
        }
        Bounds.requireBetween("minimumServingMembers", values.minimumServingMembers, 0, Integer.MAX_VALUE);
        Bounds.requireBetween("maximumConnections", values.maximumConnections, 1, Integer.MAX_VALUE);
        Bounds.requireBetween("describeInterval", values.describeInterval, Duration.ofMillis(10), Duration.ofHours(1));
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

    /** Returns the result of {@link Builder#circuit}. */
    public CircuitBreakerOptions circuit() {
        return values.circuit;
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

    @Override
    public String toString() {
        return "GuardedBackendOptions[name=" + values.name
                + ", circuit=" + values.circuit
                + ", minimumServingMembers=" + values.minimumServingMembers
                + ", maximumConnections=" + values.maximumConnections
                + ", describeInterval=" + Durations.format(values.describeInterval) + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private String name = "backend";
        private CircuitBreakerOptions circuit = DEFAULT_CIRCUIT;
        private int minimumServingMembers = 0;
        private int maximumConnections = Integer.MAX_VALUE;
        private Duration describeInterval = Duration.ofSeconds(5);

        private Builder() {}

        private Builder(Builder from) {
            this.name = from.name;
            this.circuit = from.circuit;
            this.minimumServingMembers = from.minimumServingMembers;
            this.maximumConnections = from.maximumConnections;
            this.describeInterval = from.describeInterval;
        }

        /** Sets the name of the backend in events and messages; not blank. */
        public Builder name(String value) {
            this.name = requireNonNull(value, "name");
            return this;
        }

        /**
         * Changes the window, the thresholds or the waits. By default the guard opens if half of at least 20 operations
         * within 10 seconds fail, or if half of them take 2 seconds. It waits for 2 seconds, and each probe that fails
         * doubles the wait, up to 30 seconds. A probe must not be slow.
         *
         * @param changes this method calls it once, with the present settings
         * @throws IllegalArgumentException if a value is out of its range, if {@code slowCallDurationThreshold} is not
         *     between a millisecond and an hour, or if another kind of setting changes: the guard classifies operations
         *     and probes in its own way
         */
        public Builder circuit(Consumer<CircuitBreakerOptions.Builder> changes) {
            CircuitBreakerOptions.Builder builder = circuit.toBuilder();
            requireNonNull(changes, "changes").accept(builder);
            CircuitBreakerOptions next = builder.build();
            if (!fixedSettings(next).equals(fixedSettings(circuit))) {
                throw new IllegalArgumentException("a guard does not support enabled, trialTimeout,"
                        + " permittedNumberOfCallsInHalfOpenState or a predicate;"
                        + " change only the window, the thresholds and the waits");
            }
            Duration slow = next.slowCallDurationThreshold();
            Bounds.requireBetween("slowCallDurationThreshold", slow, Duration.ofMillis(1), Duration.ofHours(1));
            this.circuit = builder.trialTimeout(slow).build();
            return this;
        }

        private static List<Object> fixedSettings(CircuitBreakerOptions options) {
            return List.of(
                    options.enabled(),
                    options.trialTimeout(),
                    options.permittedNumberOfCallsInHalfOpenState(),
                    options.recordException(),
                    options.ignoreException(),
                    options.recordResult());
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
