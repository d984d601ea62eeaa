package io.quorate.config;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * How a {@link ConfigWatcher} reads and checks its configuration. The callback executor of the client calls the codec,
 * the validators and the clock, on one thread at a time for each watcher.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
public final class ConfigOptions<T> {

    /** The default of {@link #overridePollInterval()}: 5 seconds. */
    public static final Duration DEFAULT_OVERRIDE_POLL_INTERVAL = Duration.ofSeconds(5);

    /** The default of {@link #patience()}: 2 seconds. */
    public static final Duration DEFAULT_PATIENCE = Duration.ofSeconds(2);

    private static final Duration MAX_TIME = Duration.ofDays(365);

    private final ConfigCodec<T> codec;
    private final List<Function<? super T, List<String>>> validators;
    private final boolean singleEntry;
    private final Optional<Path> lastGoodFile;
    private final Optional<Path> overrideFile;
    private final Duration overridePollInterval;
    private final Duration patience;
    private final boolean publishStatus;
    private final InstantSource clock;

    private ConfigOptions(Builder<T> from) {
        this.codec = from.codec;
        this.validators = List.copyOf(from.validators);
        this.singleEntry = from.singleEntry;
        this.lastGoodFile = from.lastGoodFile;
        this.overrideFile = from.overrideFile;
        this.overridePollInterval = from.overridePollInterval;
        this.patience = from.patience;
        this.publishStatus = from.publishStatus;
        this.clock = from.clock;

        checkTime("overridePollInterval", overridePollInterval, Duration.ofMillis(1));
        checkTime("patience", patience, Duration.ZERO);
    }

    /** Returns a builder with the defaults: many keys, no validators, no files. */
    public static <T> Builder<T> builder(ConfigCodec<T> codec) {
        return new Builder<>(codec);
    }

    /** Returns a builder with the defaults for a {@linkplain ConfigCodec#ofRecord record}. */
    public static <T extends Record> Builder<T> builder(Class<T> type) {
        return builder(ConfigCodec.ofRecord(type));
    }

    /** Returns a builder that begins with these options. */
    public Builder<T> toBuilder() {
        return new Builder<>(this);
    }

    /** Returns the value of {@link Builder#codec}. */
    public ConfigCodec<T> codec() {
        return codec;
    }

    /** Returns the validators, each of which returns the problems of a value. */
    public List<Function<? super T, List<String>>> validators() {
        return validators;
    }

    /** Returns the value of {@link Builder#singleEntry}. */
    public boolean singleEntry() {
        return singleEntry;
    }

    /** Returns the value of {@link Builder#lastGoodFile}. */
    public Optional<Path> lastGoodFile() {
        return lastGoodFile;
    }

    /** Returns the value of {@link Builder#overrideFile}. */
    public Optional<Path> overrideFile() {
        return overrideFile;
    }

    /** Returns the value of {@link Builder#overridePollInterval}. */
    public Duration overridePollInterval() {
        return overridePollInterval;
    }

    /** Returns the value of {@link Builder#patience}. */
    public Duration patience() {
        return patience;
    }

    /** Returns the value of {@link Builder#publishStatus}. */
    public boolean publishStatus() {
        return publishStatus;
    }

    /** Returns the value of {@link Builder#clock}. */
    public InstantSource clock() {
        return clock;
    }

    private static void checkTime(String name, Duration value, Duration min) {
        if (value.compareTo(min) < 0 || value.compareTo(MAX_TIME) > 0) {
            throw new IllegalArgumentException(
                    name + " must be between " + min + " and " + MAX_TIME + ", but is " + value);
        }
    }

    @Override
    public String toString() {
        return "ConfigOptions[codec=" + codec + ", validators=" + validators + ", singleEntry=" + singleEntry
                + ", lastGoodFile=" + lastGoodFile + ", overrideFile=" + overrideFile + ", overridePollInterval="
                + overridePollInterval + ", patience=" + patience + ", publishStatus=" + publishStatus + ", clock="
                + clock + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder<T> {

        private ConfigCodec<T> codec;
        private List<Function<? super T, List<String>>> validators = List.of();
        private boolean singleEntry = false;
        private Optional<Path> lastGoodFile = Optional.empty();
        private Optional<Path> overrideFile = Optional.empty();
        private Duration overridePollInterval = DEFAULT_OVERRIDE_POLL_INTERVAL;
        private Duration patience = DEFAULT_PATIENCE;
        private boolean publishStatus = true;
        private InstantSource clock = InstantSource.system();

        private Builder(ConfigCodec<T> codec) {
            this.codec = codec;
        }

        private Builder(ConfigOptions<T> from) {
            this.codec = from.codec;
            this.validators = from.validators;
            this.singleEntry = from.singleEntry;
            this.lastGoodFile = from.lastGoodFile;
            this.overrideFile = from.overrideFile;
            this.overridePollInterval = from.overridePollInterval;
            this.patience = from.patience;
            this.publishStatus = from.publishStatus;
            this.clock = from.clock;
        }

        /** Sets the codec that decodes the value. */
        public Builder<T> codec(ConfigCodec<T> value) {
            this.codec = value;
            return this;
        }

        /** Sets whether the configuration is one document, such as JSON or YAML, and not many keys. */
        public Builder<T> singleEntry(boolean value) {
            this.singleEntry = value;
            return this;
        }

        /**
         * Sets the file that keeps the last good snapshot, for a start without the backend. Only its owner can read it,
         * because it may contain secrets. Its directory must exist, and two processes must not share a file.
         */
        public Builder<T> lastGoodFile(Path value) {
            this.lastGoodFile = Optional.of(value);
            return this;
        }

        /**
         * Sets the file in which an operator can override keys by hand: {@code key=value} lines as in a properties
         * file, in UTF-8, or the document itself for a single entry. It need not exist.
         */
        public Builder<T> overrideFile(Path value) {
            this.overrideFile = Optional.of(value);
            return this;
        }

        /**
         * Sets how often the watcher checks whether the override file has changed; 1 millisecond to 365 days, 5 seconds
         * by default.
         */
        public Builder<T> overridePollInterval(Duration value) {
            this.overridePollInterval = value;
            return this;
        }

        /**
         * Sets how long the watcher waits for the backend at the start before it uses the last good file; zero to 365
         * days, 2 seconds by default. It uses the file at once when the backend refuses or cannot be reached.
         */
        public Builder<T> patience(Duration value) {
            this.patience = value;
            return this;
        }

        /**
         * Sets whether {@link ConfigPublisher#status()} shows which revision this instance runs; true by default. It
         * costs one small write for each revision.
         */
        public Builder<T> publishStatus(boolean value) {
            this.publishStatus = value;
            return this;
        }

        /** Sets the wall clock of {@link ConfigSnapshot#loadedAt()}. */
        public Builder<T> clock(InstantSource value) {
            this.clock = value;
            return this;
        }

        /**
         * Adds a validator. It returns everything that is wrong with a value, in words for people and without secrets.
         * A value becomes current only if every validator returns an empty list. An exception counts as a problem. It
         * must not block. The watcher checks a refused value again after growing delays of up to 10 seconds.
         */
        public Builder<T> validator(Function<? super T, List<String>> validator) {
            List<Function<? super T, List<String>>> more = new ArrayList<>(validators);
            more.add(validator);
            this.validators = more;
            return this;
        }

        /**
         * Adds a condition that a value must meet to become current.
         *
         * @param otherwise the problem that is reported if the condition does not hold
         */
        public Builder<T> require(Predicate<? super T> condition, String otherwise) {
            return validator(value -> condition.test(value) ? List.of() : List.of(otherwise));
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range, naming it
         */
        public ConfigOptions<T> build() {
            return new ConfigOptions<>(this);
        }
    }
}
