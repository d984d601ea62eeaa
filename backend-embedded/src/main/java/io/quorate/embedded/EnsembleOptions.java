package io.quorate.embedded;

import static io.quorate.internal.Printable.printable;

import io.quorate.embedded.internal.zab.ZabConfig;
import io.quorate.internal.Durations;
import io.quorate.spi.kit.BackendText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The configuration of an ensemble in one process.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
public final class EnsembleOptions {

    private final int members;
    private final Optional<Path> directory;
    private final Duration electionTimeout;
    private final Duration connectionTimeout;
    private final Duration startTimeout;
    private final int snapshotRecords;
    private final long snapshotBytes;

    private EnsembleOptions(Builder from) {
        this.members = from.members;
        this.directory = from.directory;
        boolean durable = directory.isPresent();
        this.electionTimeout = from.electionTimeout.orElse(Duration.ofMillis(durable ? 1_000 : 200));
        this.connectionTimeout = from.connectionTimeout;
        this.startTimeout = from.startTimeout;
        this.snapshotRecords = from.snapshotRecords.orElse(durable ? 50_000 : 10_000);
        this.snapshotBytes = from.snapshotBytes;
        Objects.requireNonNull(connectionTimeout, "connectionTimeout");
        Objects.requireNonNull(startTimeout, "startTimeout");
        check(
                members >= 1 && members <= ZabConfig.MAX_VOTERS,
                "members must be 1 to " + ZabConfig.MAX_VOTERS + ", not " + members);
        check(
                electionTimeout.compareTo(Duration.ofMillis(50)) >= 0
                        && electionTimeout.compareTo(Duration.ofSeconds(30)) <= 0,
                "electionTimeout must be 50 ms to 30 s, not " + BackendText.format(electionTimeout));
        check(
                isInRange(connectionTimeout),
                "connectionTimeout must be 1 ms to 1 day, not " + BackendText.format(connectionTimeout));
        check(isInRange(startTimeout), "startTimeout must be 1 ms to 1 day, not " + BackendText.format(startTimeout));
        check(snapshotRecords > 0, "snapshotRecords must be positive, not " + snapshotRecords);
        check(snapshotBytes > 0, "snapshotBytes must be positive, not " + snapshotBytes);
    }

    /** Returns a builder for members that keep their data in memory. */
    public static Builder builder(int members) {
        return new Builder(members);
    }

    /** Returns a builder that begins with these options. */
    public Builder toBuilder() {
        Builder builder = builder(members)
                .electionTimeout(electionTimeout)
                .connectionTimeout(connectionTimeout)
                .startTimeout(startTimeout)
                .snapshotRecords(snapshotRecords)
                .snapshotBytes(snapshotBytes);
        builder.directory = directory;
        return builder;
    }

    /** Returns the value of {@link Builder#members}. */
    public int members() {
        return members;
    }

    /** Returns the ids of the members in order. */
    List<Integer> ids() {
        List<Integer> ids = new ArrayList<>();
        for (int id = 1; id <= members; id++) {
            ids.add(id);
        }
        return ids;
    }

    /** Returns the address of the ensemble's clients. All ensembles in memory have the same. */
    String address() {
        return directory.isEmpty()
                ? "embedded:"
                : "embedded:" + directory.get().toAbsolutePath().normalize();
    }

    /** Returns the value of {@link Builder#directory}. */
    public Optional<Path> directory() {
        return directory;
    }

    /** Returns the value of {@link Builder#electionTimeout}. */
    public Duration electionTimeout() {
        return electionTimeout;
    }

    /** Returns the value of {@link Builder#connectionTimeout}. */
    public Duration connectionTimeout() {
        return connectionTimeout;
    }

    /** Returns the value of {@link Builder#startTimeout}. */
    public Duration startTimeout() {
        return startTimeout;
    }

    /** Returns the value of {@link Builder#snapshotRecords}. */
    public int snapshotRecords() {
        return snapshotRecords;
    }

    /** Returns the value of {@link Builder#snapshotBytes}. */
    public long snapshotBytes() {
        return snapshotBytes;
    }

    static String whatIsEven(int members) {
        return "an ensemble of " + members + " members tolerates the loss of " + (members - 1) / 2
                + ", no more than one of " + (members - 1) + " does: choose an odd number";
    }

    private static boolean isInRange(Duration duration) {
        return duration.compareTo(Duration.ofMillis(1)) >= 0 && duration.compareTo(Duration.ofDays(1)) <= 0;
    }

    /** Refuses an option that is out of its range. */
    static void check(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(printable(message));
        }
    }

    @Override
    public String toString() {
        return "EnsembleOptions[members=" + members
                + ", directory=" + directory
                + ", electionTimeout=" + Durations.format(electionTimeout)
                + ", connectionTimeout=" + Durations.format(connectionTimeout)
                + ", startTimeout=" + Durations.format(startTimeout)
                + ", snapshotRecords=" + snapshotRecords
                + ", snapshotBytes=" + snapshotBytes + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private int members;
        private Optional<Path> directory = Optional.empty();
        private Optional<Duration> electionTimeout = Optional.empty();
        private Duration connectionTimeout = Duration.ofSeconds(5);
        private Duration startTimeout = Duration.ofSeconds(30);
        private OptionalInt snapshotRecords = OptionalInt.empty();
        private long snapshotBytes = 16L << 20;

        private Builder(int members) {
            this.members = members;
        }

        /** Sets the number of members, 1 to 7. An even number tolerates no more failures than one less. */
        public Builder members(int value) {
            this.members = value;
            return this;
        }

        /**
         * Sets the directory below which the members keep their data, each in a directory of its own. By default they
         * keep it in memory only.
         */
        public Builder directory(Path value) {
            this.directory = Optional.of(value);
            return this;
        }

        /**
         * Sets the silence after which a follower gives up its leader; 50 ms to 30 s. The default is 200 ms in memory
         * and 1 s with a directory, because disks are slower now and then. A member reports its disk as slow when it
         * takes longer than this, and a leader steps down at three times as much.
         */
        public Builder electionTimeout(Duration value) {
            this.electionTimeout = Optional.of(value);
            return this;
        }

        /**
         * Sets how long opening and closing a session wait for an ensemble that does not serve; 1 ms to 1 day, 5
         * seconds by default.
         */
        public Builder connectionTimeout(Duration value) {
            this.connectionTimeout = value;
            return this;
        }

        /**
         * Sets how long {@link EmbeddedEnsemble#start()} waits for a leader, and how long stopping waits for open files
         * and threads; 1 ms to 1 day, 30 seconds by default.
         */
        public Builder startTimeout(Duration value) {
            this.startTimeout = value;
            return this;
        }

        /**
         * Sets after how many records a member takes a snapshot, or nearly as many as there are nodes if that is more;
         * positive. The default is 10,000 in memory and 50,000 with a directory.
         */
        public Builder snapshotRecords(int value) {
            this.snapshotRecords = OptionalInt.of(value);
            return this;
        }

        /**
         * Sets after how many bytes of records a member takes a snapshot at the latest, or half of what the nodes take
         * if that is more; positive, 16 MiB by default. The log keeps up to twice as many, so that a follower that lags
         * a little needs no snapshot.
         */
        public Builder snapshotBytes(long value) {
            this.snapshotBytes = value;
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range, naming it
         */
        public EnsembleOptions build() {
            return new EnsembleOptions(this);
        }
    }
}
