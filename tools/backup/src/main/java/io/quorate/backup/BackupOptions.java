package io.quorate.backup;

import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.Incubating;
import io.quorate.internal.Durations;
import io.quorate.internal.Printable;
import io.quorate.spi.Generation;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The options of a backup, a restore or a move. Immutable; made by a {@linkplain #builder builder}. */
@Incubating
public final class BackupOptions {

    private final Consumer<Progress> progress;
    private final Predicate<String> confirmation;
    private final boolean replaces;
    private final boolean clientsStopped;
    private final Optional<Duration> longestSessionTimeout;
    private final Optional<InstantSource> clock;
    private final long tokensAbove;
    private final Set<Doubt> allowed;
    private final BiPredicate<Doubt, String> onDoubt;
    private final Consumer<String> notices;
    private final Consumer<UnfinishedTransfer> onUnfinished;
    private final Optional<Path> saveDirectory;

    private BackupOptions(Builder from) {
        this.progress = from.progress;
        this.confirmation = from.confirmation;
        this.replaces = from.replaces;
        this.clientsStopped = from.clientsStopped;
        this.longestSessionTimeout = from.longestSessionTimeout;
        this.clock = from.clock;
        this.tokensAbove = from.tokensAbove;
        this.allowed = Set.copyOf(from.allowed);
        this.onDoubt = from.onDoubt;
        this.notices = from.notices;
        this.onUnfinished = from.onUnfinished;
        this.saveDirectory = from.saveDirectory;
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
    public Optional<InstantSource> clock() {
        return clock;
    }

    /** Returns the value of {@link Builder#notices}. */
    public Consumer<String> notices() {
        return notices;
    }

    /** Returns the value of {@link Builder#onUnfinished}. */
    public Consumer<UnfinishedTransfer> onUnfinished() {
        return onUnfinished;
    }

    /** Returns the value of {@link Builder#saveDirectory}. */
    public Optional<Path> saveDirectory() {
        return saveDirectory;
    }

    /**
     * Checks that the caller accepts a doubt.
     *
     * @throws TransferRefusedException with the finding, and the way to allow it
     */
    @ForAuthors
    public void checkAllowed(Doubt doubt, String finding) {
        String text = Printable.printable(finding);
        if (allowed.contains(doubt)) {
            notices.accept("allowed as " + doubt.label() + ": " + text);
        } else if (!onDoubt.test(doubt, text)) {
            throw new TransferRefusedException("nothing was changed, because " + text
                    + ". If you intend this, allow it (--allow " + doubt.label() + ")");
        }
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private Consumer<Progress> progress = unused -> {};
        private Predicate<String> confirmation = loss -> false;
        private boolean replaces;
        private boolean clientsStopped;
        private Optional<Duration> longestSessionTimeout = Optional.empty();
        private Optional<InstantSource> clock = Optional.empty();
        private long tokensAbove;
        private final Set<Doubt> allowed = EnumSet.noneOf(Doubt.class);
        private BiPredicate<Doubt, String> onDoubt = (doubt, finding) -> false;
        private Consumer<String> notices = unused -> {};
        private Consumer<UnfinishedTransfer> onUnfinished = unused -> {};
        private Optional<Path> saveDirectory = Optional.empty();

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
         * States that no process of any client runs, so that a restore need not wait for the leases of the lost
         * backend. If this is not true, a lock can have two holders. A restore or a move still waits for the holders
         * that it can see.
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
                throw new IllegalArgumentException(
                        "the longest session timeout must be 0 to 1 day, but is " + Durations.format(value));
            }
            this.longestSessionTimeout = Optional.of(value);
            return this;
        }

        /**
         * Sets the clock that dates a backup, and from which tokens continue after a restore. The default is the
         * client's.
         */
        public Builder clock(InstantSource value) {
            this.clock = Optional.of(requireNonNull(value, "clock"));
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

        /** Adds cases in which the operation continues although the place looks wrong. By default there are none. */
        public Builder allow(Doubt... doubts) {
            allowed.addAll(List.of(doubts));
            return this;
        }

        /**
         * Sets the function that asks a person about a doubt that is not {@linkplain #allow allowed}. It receives the
         * finding on the calling thread, and returns whether to continue. By default it refuses.
         */
        public Builder onDoubt(BiPredicate<Doubt, String> question) {
            this.onDoubt = requireNonNull(question, "question");
            return this;
        }

        /**
         * Sets a listener for lines that name the target, saved files and allowed doubts. It runs on the calling
         * thread.
         */
        public Builder notices(Consumer<String> listener) {
            this.notices = requireNonNull(listener, "listener");
            return this;
        }

        /**
         * Sets a listener for a restore or a move that is interrupted or fails after its checks. It runs on the calling
         * thread, before the method throws.
         */
        public Builder onUnfinished(Consumer<UnfinishedTransfer> listener) {
            this.onUnfinished = requireNonNull(listener, "listener");
            return this;
        }

        /**
         * Sets the directory for the backup of the entries that are {@linkplain #replace replaced}. The default is that
         * of the restored file, and the working directory for a move.
         */
        public Builder saveDirectory(Path directory) {
            this.saveDirectory = Optional.of(requireNonNull(directory, "directory"));
            return this;
        }

        /** Returns the options. */
        public BackupOptions build() {
            return new BackupOptions(this);
        }
    }
}
