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
 * The immutable options of an {@link EmbeddedEnsemble}, whose members all run in one process.
 *
 * <pre>{@code
 * EnsembleOptions options = EnsembleOptions.builder(3).directory(Path.of("data")).build();
 * EmbeddedEnsemble ensemble = EmbeddedEnsemble.of(options).start();
 * }</pre>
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

    /** Returns a builder for an ensemble of 1 to 7 members. By default, the members keep their data in memory. */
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

        /**
         * Sets the number of members, 1 to 7. Prefer an odd number: four members tolerate no more failures than three.
         */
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
         * Sets how long a member waits for a message from the leader before it looks for a new leader. The range is 50
         * ms to 30 seconds. The default is 200 ms in memory, and 1 second with a directory, because disks are sometimes
         * slow.
         *
         * <p>If a disk operation takes longer than this timeout, the member reports its disk as slow. If a disk
         * operation of the leader takes three times this timeout, the leader steps down.
         */
        public Builder electionTimeout(Duration value) {
            this.electionTimeout = Optional.of(value);
            return this;
        }

        /**
         * Sets how long a client tries to open or close a session while the ensemble is unavailable. The range is 1 ms
         * to 1 day, and the default is 5 seconds.
         */
        public Builder connectionTimeout(Duration value) {
            this.connectionTimeout = value;
            return this;
        }

        /**
         * Sets how long {@link EmbeddedEnsemble#start()} waits for a leader, and how long a stopping member waits for
         * its files to close and its threads to end. The range is 1 ms to 1 day, and the default is 30 seconds.
         */
        public Builder startTimeout(Duration value) {
            this.startTimeout = value;
            return this;
        }

        /**
         * Sets how many log records a member writes before it takes a snapshot of its state. The value must be
         * positive. The default is 10,000 in memory and 50,000 with a directory. A member with a large state takes
         * snapshots less often: it also waits until it has written nearly as many records as the state has entries.
         */
        public Builder snapshotRecords(int value) {
            this.snapshotRecords = OptionalInt.of(value);
            return this;
        }

        /**
         * Sets how many bytes of log records trigger a snapshot, even if {@link #snapshotRecords} is not reached. The
         * value must be positive, and the default is 16 MiB. If half the size of the member's state is larger, that
         * size applies instead. The log keeps up to twice that many bytes, so that a member that lags a little can
         * catch up without copying a snapshot. A member takes a snapshot earlier if its log uses too much of the heap.
         */
        public Builder snapshotBytes(long value) {
            this.snapshotBytes = value;
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range. The message names the option
         */
        public EnsembleOptions build() {
            return new EnsembleOptions(this);
        }
    }
}
