package io.quorate.embedded;

import static io.quorate.embedded.EnsembleOptions.check;

import io.quorate.embedded.zookeeper.PortSettings;

/**
 * Configures a ZooKeeper port. Pass it to {@link EmbeddedEnsemble#openZooKeeperPort(ZooKeeperPortOptions, int...)} or
 * to {@link MemberOptions.Builder#zooKeeperOptions}.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
public final class ZooKeeperPortOptions {

    private static final int MIN_REQUEST_BYTES = 128;

    private final int maxRequestBytes;

    private ZooKeeperPortOptions(Builder from) {
        this.maxRequestBytes = from.maxRequestBytes;
        check(
                maxRequestBytes >= MIN_REQUEST_BYTES && maxRequestBytes <= PortSettings.MAX_REQUEST_BYTES,
                "maxRequestBytes must be " + MIN_REQUEST_BYTES + " to " + PortSettings.MAX_REQUEST_BYTES + ", not "
                        + maxRequestBytes);
    }

    /** Returns the default options. */
    public static ZooKeeperPortOptions defaults() {
        return builder().build();
    }

    /** Returns a builder with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder that begins with these options. */
    public Builder toBuilder() {
        Builder builder = builder();
        builder.maxRequestBytes = maxRequestBytes;
        return builder;
    }

    /** Returns the value of {@link Builder#maxRequestBytes}. */
    public int maxRequestBytes() {
        return maxRequestBytes;
    }

    /** Returns the options in the form that the port's classes read. */
    PortSettings settings() {
        return new PortSettings(maxRequestBytes);
    }

    @Override
    public String toString() {
        return "ZooKeeperPortOptions[maxRequestBytes=" + maxRequestBytes + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private int maxRequestBytes = PortSettings.DEFAULT.maxRequestBytes();

        private Builder() {}

        /**
         * Sets the size of the largest request in bytes, and so of the largest value, as {@code jute.maxbuffer} does in
         * ZooKeeper; 128 to 1,048,575, which is the default. The port closes a connection that sends a larger request.
         */
        public Builder maxRequestBytes(int value) {
            this.maxRequestBytes = value;
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range, naming it
         */
        public ZooKeeperPortOptions build() {
            return new ZooKeeperPortOptions(this);
        }
    }
}
