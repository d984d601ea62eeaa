package io.quorate.backup;

import static java.util.Objects.requireNonNull;

import io.quorate.spi.Generation;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The options of a backup, a restore or a move. Immutable; made by a {@linkplain #builder builder}. */
public final class BackupOptions {

    private final Consumer<Progress> progress;
    private final Predicate<String> confirmation;
    private final boolean replaces;
    private final boolean clientsStopped;
    private final Optional<Duration> longestSessionTimeout;
    private final InstantSource clock;
    private final long tokensAbove;

    private BackupOptions(Builder from) {
        this.progress = from.progress;
        this.confirmation = from.confirmation;
        this.replaces = from.replaces;
        this.clientsStopped = from.clientsStopped;
        this.longestSessionTimeout = from.longestSessionTimeout;
        this.clock = from.clock;
        this.tokensAbove = from.tokensAbove;
    }

    /** Returns the options that lose no data and assume that clients still run. */
    public static BackupOptions defaults() {
        return builder().build();
    }

    /** Returns a builder with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the value of {@link Builder#progress}. */
    public Consumer<Progress> progress() {
        return progress;
    }

    /** Returns the value of {@link Builder#confirmation}. */
    public Predicate<String> confirmation() {
        return confirmation;
    }

    /** Returns the value of {@link Builder#replace}. */
    public boolean replaces() {
        return replaces;
    }

    /** Returns the value of {@link Builder#clientsStopped}. */
    public boolean clientsStopped() {
        return clientsStopped;
    }

    /** Returns the value of {@link Builder#longestSessionTimeout}. */
    public Optional<Duration> longestSessionTimeout() {
        return longestSessionTimeout;
    }

    /** Returns the value of {@link Builder#tokensAbove}. */
    public long tokensAbove() {
        return tokensAbove;
    }

    /** Returns the value of {@link Builder#clock}. */
    public InstantSource clock() {
        return clock;
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private Consumer<Progress> progress = unused -> {};
        private Predicate<String> confirmation = loss -> false;
        private boolean replaces;
        private boolean clientsStopped;
        private Optional<Duration> longestSessionTimeout = Optional.empty();
        private InstantSource clock = InstantSource.system();
        private long tokensAbove;

        private Builder() {}

        /** Sets a listener for the progress. It runs on the calling thread, many times a second. */
        public Builder progress(Consumer<Progress> listener) {
            this.progress = requireNonNull(listener, "listener");
            return this;
        }

        /**
         * Sets the function that decides whether a step may lose data. It receives a sentence that names the loss, on
         * the calling thread and before that step. By default each loss is refused.
         */
        public Builder confirmation(Predicate<String> value) {
            this.confirmation = requireNonNull(value, "confirmation");
            return this;
        }

        /**
         * Sets whether a restore or a move may delete the entries that its target has. That also needs a
         * {@linkplain #confirmation confirmation}. By default the target must be empty.
         */
        public Builder replace(boolean value) {
            this.replaces = value;
            return this;
        }

        /**
         * States that no process of any client runs, so that a restore or a move need not wait for leases to end. If
         * this is not true, a lock can have two holders.
         */
        public Builder clientsStopped(boolean value) {
            this.clientsStopped = value;
            return this;
        }

        /**
         * Sets the longest session timeout of all clients, from 0 to 1 day. A restore lets no client in before this
         * time has passed. The default is the longest one that the backend knew at the time of the backup, and at least
         * 60 seconds. ZooKeeper reveals no timeouts.
         */
        public Builder longestSessionTimeout(Duration value) {
            if (value.isNegative() || value.compareTo(Duration.ofDays(1)) > 0) {
                throw new IllegalArgumentException("the longest session timeout must be 0 to 1 day, but is " + value);
            }
            this.longestSessionTimeout = Optional.of(value);
            return this;
        }

        /** Sets the clock that dates a backup, and from which tokens continue after a restore. */
        public Builder clock(InstantSource value) {
            this.clock = requireNonNull(value, "clock");
            return this;
        }

        /**
         * Sets a token above which a restore continues, such as the largest one that your database has stored. A
         * restore needs this only if tokens were ahead of the clock, and all files that record that are lost.
         */
        public Builder tokensAbove(long token) {
            if (token < 0 || token > Generation.MAX_START) {
                throw new IllegalArgumentException("a token is 0 to " + Generation.MAX_START + ", not " + token);
            }
            this.tokensAbove = token;
            return this;
        }

        /** Returns the options. */
        public BackupOptions build() {
            return new BackupOptions(this);
        }
    }
}
