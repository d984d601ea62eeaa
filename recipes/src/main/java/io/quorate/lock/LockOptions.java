package io.quorate.lock;

import io.quorate.lease.Lease.SuspensionPolicy;

/**
 * How a lock behaves.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
public final class LockOptions {

    private final SuspensionPolicy suspensionPolicy;

    private LockOptions(Builder from) {
        this.suspensionPolicy = from.suspensionPolicy;
    }

    /** Returns a builder with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder that begins with these options. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Returns the value of {@link Builder#suspensionPolicy}. */
    public SuspensionPolicy suspensionPolicy() {
        return suspensionPolicy;
    }

    @Override
    public String toString() {
        return "LockOptions[suspensionPolicy=" + suspensionPolicy + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private SuspensionPolicy suspensionPolicy = SuspensionPolicy.UNTIL_DEADLINE;

        private Builder() {}

        private Builder(LockOptions from) {
            this.suspensionPolicy = from.suspensionPolicy;
        }

        /**
         * Sets what a lease does while its session has no connection. By default it is held until its proven deadline.
         */
        public Builder suspensionPolicy(SuspensionPolicy value) {
            this.suspensionPolicy = value;
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range, naming it
         */
        public LockOptions build() {
            return new LockOptions(this);
        }
    }
}
