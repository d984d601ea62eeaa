package io.quorate.lock;

import io.quorate.lease.Lease.SuspensionPolicy;

/**
 * How a semaphore behaves.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
public final class SemaphoreOptions {

    private final int initialPermits;
    private final SuspensionPolicy suspensionPolicy;

    private SemaphoreOptions(Builder from) {
        this.initialPermits = from.initialPermits;
        this.suspensionPolicy = from.suspensionPolicy;
        if (initialPermits < 0) {
            throw new IllegalArgumentException("the permits must not be negative, but are " + initialPermits);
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

    /** Returns the value of {@link Builder#initialPermits}. */
    public int initialPermits() {
        return initialPermits;
    }

    /** Returns the value of {@link Builder#suspensionPolicy}. */
    public SuspensionPolicy suspensionPolicy() {
        return suspensionPolicy;
    }

    @Override
    public String toString() {
        return "SemaphoreOptions[initialPermits=" + initialPermits + ", suspensionPolicy=" + suspensionPolicy + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private int initialPermits = 1;
        private SuspensionPolicy suspensionPolicy = SuspensionPolicy.UNTIL_DEADLINE;

        private Builder() {}

        private Builder(SemaphoreOptions from) {
            this.initialPermits = from.initialPermits;
            this.suspensionPolicy = from.suspensionPolicy;
        }

        /**
         * Sets the number of permits until {@link DistributedSemaphore#setPermits} changes it; not negative, 1 by
         * default. The first client that acquires stores it in the backend, and later values are ignored.
         */
        public Builder initialPermits(int value) {
            this.initialPermits = value;
            return this;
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
        public SemaphoreOptions build() {
            return new SemaphoreOptions(this);
        }
    }
}
