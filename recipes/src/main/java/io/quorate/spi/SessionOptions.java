package io.quorate.spi;

import static io.quorate.internal.Printable.printable;

import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.internal.Durations;
import io.quorate.internal.Printable;
import java.time.Duration;

/**
 * The options of a new session.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
@ForAuthors
public final class SessionOptions {

    /** The default of {@link #timeout()} unless the backend has its own: 15 seconds. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(15);

    private static final int MAX_OWNER_NAME = 128;

    private final String ownerName;
    private final Duration timeout;
    private final boolean isTimeoutSet;
    private final Key namespace;
    private final boolean marksNamespace;

    private SessionOptions(Builder from) {
        this.ownerName = from.ownerName;
        this.timeout = from.timeout;
        this.isTimeoutSet = from.isTimeoutSet;
        this.namespace = from.namespace;
        this.marksNamespace = from.marksNamespace;
        if (ownerName.isBlank()) {
            throw new IllegalArgumentException(
                    "the owner name must not be blank: it shows others which client holds a lock");
        }
        if (ownerName.length() > MAX_OWNER_NAME) {
            throw new IllegalArgumentException(
                    "the owner name must have 1 to " + MAX_OWNER_NAME + " characters, but has " + ownerName.length());
        }
        if (!Printable.isPrintable(ownerName)) {
            throw new IllegalArgumentException(
                    "the owner name must not contain control characters or invisible ones: " + printable(ownerName));
        }
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException(
                    "the session timeout must be positive, but is " + Durations.format(timeout));
        }
    }

    /** Returns a builder with the default timeout and no namespace. */
    public static Builder builder(String ownerName) {
        return new Builder(ownerName);
    }

    /** Returns a builder that begins with these options. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Returns the value of {@link Builder#ownerName}. */
    public String ownerName() {
        return ownerName;
    }

    /** Returns the value of {@link Builder#timeout}, or else the default. */
    public Duration timeout() {
        return timeout;
    }

    /** Returns whether {@link Builder#timeout} was called. If not, a backend may choose another timeout. */
    public boolean isTimeoutSet() {
        return isTimeoutSet;
    }

    /** Returns these options with the default timeout of a backend, unless a timeout is set. */
    public SessionOptions withDefaultsOf(Capabilities backend) {
        Builder copy = toBuilder();
        copy.timeout = isTimeoutSet ? timeout : backend.defaultSessionTimeout();
        return copy.build();
    }

    /** Returns the value of {@link Builder#namespace}. */
    public Key namespace() {
        return namespace;
    }

    /** Returns the value of {@link Builder#marksNamespace}. */
    public boolean marksNamespace() {
        return marksNamespace;
    }

    @Override
    public String toString() {
        return "SessionOptions[ownerName=" + ownerName
                + ", timeout=" + Durations.format(timeout)
                + ", namespace=" + namespace + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private String ownerName;
        private Duration timeout = DEFAULT_TIMEOUT;
        private boolean isTimeoutSet;
        private Key namespace = Key.ROOT;
        private boolean marksNamespace = true;

        private Builder(String ownerName) {
            this.ownerName = ownerName;
        }

        private Builder(SessionOptions from) {
            this.ownerName = from.ownerName;
            this.timeout = from.timeout;
            this.isTimeoutSet = from.isTimeoutSet;
            this.namespace = from.namespace;
            this.marksNamespace = from.marksNamespace;
        }

        /**
         * Sets the name of the owner, as people see it in queue entries and listings: 1 to 128 characters without
         * control characters.
         */
        public Builder ownerName(String value) {
            this.ownerName = value;
            return this;
        }

        /**
         * Sets how long the backend keeps the session without a sign of life; positive, within
         * {@link Capabilities#minSessionTimeout()} and {@link Capabilities#maxSessionTimeout()}.
         */
        public Builder timeout(Duration value) {
            this.timeout = value;
            this.isTimeoutSet = true;
            return this;
        }

        /** Sets the key below which all keys of the session live. */
        public Builder namespace(Key value) {
            this.namespace = value;
            return this;
        }

        /** Sets whether the client creates {@link Place#USED}; true by default. A backend ignores it. */
        public Builder marksNamespace(boolean value) {
            this.marksNamespace = value;
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range, naming it
         */
        public SessionOptions build() {
            return new SessionOptions(this);
        }
    }
}
