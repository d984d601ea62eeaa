package io.quorate;

import static io.quorate.internal.Printable.printable;

import io.quorate.spi.SessionOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * How a client behaves.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
public final class QuorateOptions {

    /** The default of {@link #operationTimeout()}: 10 seconds. */
    public static final Duration DEFAULT_OPERATION_TIMEOUT = Duration.ofSeconds(10);

    private final String ownerName;
    private final Duration sessionTimeout;
    private final Duration operationTimeout;
    private final Key namespace;
    private final Optional<Executor> callbackExecutor;
    private final Optional<QuorateListener> listener;

    private QuorateOptions(Builder from) {
        this.ownerName = from.ownerName;
        this.sessionTimeout = from.sessionTimeout;
        this.operationTimeout = from.operationTimeout;
        this.namespace = from.namespace;
        this.callbackExecutor = from.callbackExecutor;
        this.listener = from.listener;
        if (operationTimeout.isNegative() || operationTimeout.isZero()) {
            throw new IllegalArgumentException("the operation timeout must be positive, but is " + operationTimeout);
        }
        // The options of the session check the other ranges.
        sessionOptions();
    }

    /** Returns a builder with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder that begins with these options. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Returns the value of {@link Builder#ownerName}. */
    public String ownerName() {
        return ownerName;
    }

    /** Returns the value of {@link Builder#sessionTimeout}. */
    public Duration sessionTimeout() {
        return sessionTimeout;
    }

    /** Returns the value of {@link Builder#operationTimeout}. */
    public Duration operationTimeout() {
        return operationTimeout;
    }

    /** Returns the value of {@link Builder#namespace}. */
    public Key namespace() {
        return namespace;
    }

    /** Returns the value of {@link Builder#callbackExecutor}. */
    public Optional<Executor> callbackExecutor() {
        return callbackExecutor;
    }

    /** Returns the value of {@link Builder#listener}. */
    public Optional<QuorateListener> listener() {
        return listener;
    }

    SessionOptions sessionOptions() {
        return SessionOptions.builder(ownerName)
                .timeout(sessionTimeout)
                .namespace(namespace)
                .build();
    }

    @Override
    public String toString() {
        return printable(
                "QuorateOptions[ownerName=" + ownerName + ", sessionTimeout=" + sessionTimeout + ", operationTimeout="
                        + operationTimeout + ", namespace=" + namespace + ", callbackExecutor=" + callbackExecutor
                        + ", listener=" + listener + "]");
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private String ownerName = "pid-" + ProcessHandle.current().pid();
        private Duration sessionTimeout = SessionOptions.DEFAULT_TIMEOUT;
        private Duration operationTimeout = DEFAULT_OPERATION_TIMEOUT;
        private Key namespace = Key.ROOT;
        private Optional<Executor> callbackExecutor = Optional.empty();
        private Optional<QuorateListener> listener = Optional.empty();

        private Builder() {}

        private Builder(QuorateOptions from) {
            this.ownerName = from.ownerName;
            this.sessionTimeout = from.sessionTimeout;
            this.operationTimeout = from.operationTimeout;
            this.namespace = from.namespace;
            this.callbackExecutor = from.callbackExecutor;
            this.listener = from.listener;
        }

        /**
         * Sets the name of this client, as people see it in the queue of a lock: 1 to 128 characters without control
         * characters. The default contains the process id only, which is the same in many containers; set the name of
         * the instance to tell them apart.
         */
        public Builder ownerName(String value) {
            this.ownerName = value;
            return this;
        }

        /** Sets how long the backend keeps what the client owns without a sign of life. The default is 15 seconds. */
        public Builder sessionTimeout(Duration value) {
            this.sessionTimeout = value;
            return this;
        }

        /**
         * Sets how long a blocking operation without a limit of its own waits for the backend; positive. The default is
         * 10 seconds.
         */
        public Builder operationTimeout(Duration value) {
            this.operationTimeout = value;
            return this;
        }

        /** Sets the key below which all keys of the client live. By default there is none. */
        public Builder namespace(Key value) {
            this.namespace = value;
            return this;
        }

        /**
         * Sets the executor that runs callbacks and completes the futures of recipes. The client never shuts it down.
         * By default the client uses daemon threads of its own.
         */
        public Builder callbackExecutor(Executor value) {
            this.callbackExecutor = Optional.of(value);
            return this;
        }

        /** Sets the listener that receives the events of the client, for metrics and logs. */
        public Builder listener(QuorateListener value) {
            this.listener = Optional.of(value);
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range, naming it
         */
        public QuorateOptions build() {
            return new QuorateOptions(this);
        }
    }
}
