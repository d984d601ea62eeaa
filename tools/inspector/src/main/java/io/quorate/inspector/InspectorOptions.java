package io.quorate.inspector;

import static java.util.Objects.requireNonNull;

import io.quorate.Incubating;
import io.quorate.internal.Durations;
import io.quorate.internal.Printable;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How an {@link Inspector} behaves.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
@Incubating
public final class InspectorOptions {

    private final int port;
    private final boolean actions;
    private final boolean configValues;
    private final Duration configCheckTimeout;
    private final @Nullable String operator;

    private InspectorOptions(Builder from) {
        this.port = from.port;
        this.actions = from.actions;
        this.configValues = from.configValues;
        this.configCheckTimeout = from.configCheckTimeout;
        this.operator = from.operator;
        if (operator != null && operator.isBlank()) {
            throw new IllegalArgumentException("the operator's name must not be blank: the audit log shows it");
        }
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("the port must be 0 to 65535, but is " + port);
        }
        if (configCheckTimeout.compareTo(Duration.ofMillis(1)) < 0
                || configCheckTimeout.compareTo(Duration.ofMinutes(1)) > 0) {
            throw new IllegalArgumentException("configCheckTimeout must be between 1 ms and 1 min, but is "
                    + Durations.format(configCheckTimeout));
        }
    }

    /** Returns a builder with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the value of {@link Builder#port}. */
    public int port() {
        return port;
    }

    /** Returns the value of {@link Builder#actions}. */
    public boolean actions() {
        return actions;
    }

    /** Returns the value of {@link Builder#configValues}. */
    public boolean configValues() {
        return configValues;
    }

    /** Returns the value of {@link Builder#configCheckTimeout}. */
    public Duration configCheckTimeout() {
        return configCheckTimeout;
    }

    /** Returns the value of {@link Builder#operator}. */
    public Optional<String> operator() {
        return Optional.ofNullable(operator);
    }

    @Override
    public String toString() {
        return "InspectorOptions[port=" + port
                + ", actions=" + actions
                + ", configValues=" + configValues
                + ", configCheckTimeout=" + Durations.format(configCheckTimeout)
                + ", operator=" + operator().map(Printable::printable).orElse("none") + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private int port;
        private boolean actions;
        private boolean configValues;
        private Duration configCheckTimeout = Duration.ofSeconds(5);
        private @Nullable String operator;

        private Builder() {}

        /** Sets the port on loopback; 0, the default, for any free one. */
        public Builder port(int value) {
            this.port = value;
            return this;
        }

        /**
         * Sets whether the page can change something, such as evict a holder. By default it only shows. Actions need
         * the token in {@link Inspector#operatorUri}.
         */
        public Builder actions(boolean value) {
            this.actions = value;
            return this;
        }

        /**
         * Sets whether the page shows the values of configurations to a caller with the token in
         * {@link Inspector#operatorUri}. By default it shows only keys. Together with {@link #actions}, the page can
         * also edit them. It shows a value only if the running instances confirm that it is no
         * {@link io.quorate.config.Secret}.
         */
        public Builder configValues(boolean value) {
            this.configValues = value;
            return this;
        }

        /**
         * Sets how long the page waits for the instances to check a configuration: 1 millisecond to 1 minute, and 5
         * seconds by default.
         */
        public Builder configCheckTimeout(Duration value) {
            this.configCheckTimeout = requireNonNull(value, "configCheckTimeout");
            return this;
        }

        /**
         * Sets the name that the audit log records for an action, unless the operator enters another one on the page.
         * There is none by default.
         */
        public Builder operator(String value) {
            this.operator = requireNonNull(value, "operator");
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range, naming it
         */
        public InspectorOptions build() {
            return new InspectorOptions(this);
        }
    }
}
