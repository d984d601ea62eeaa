package io.quorate.inspector;

/**
 * How an {@link Inspector} behaves.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
public final class InspectorOptions {

    private final int port;
    private final boolean actions;

    private InspectorOptions(Builder from) {
        this.port = from.port;
        this.actions = from.actions;
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("the port must be 0 to 65535, but is " + port);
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

    @Override
    public String toString() {
        return "InspectorOptions[port=" + port + ", actions=" + actions + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private int port;
        private boolean actions;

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
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range, naming it
         */
        public InspectorOptions build() {
            return new InspectorOptions(this);
        }
    }
}
