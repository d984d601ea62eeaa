package io.quorate.breaker;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.internal.PlainText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How a circuit breaker judges calls.
 *
 * <p>All options except the predicates can also be set as text, from a {@linkplain Builder#properties(Properties)
 * properties file} or a {@linkplain #codec() live configuration}. Many threads may call the predicates at the same
 * time. If a predicate throws, the call counts as a failure.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
public final class CircuitBreakerOptions {

    /** The largest value of {@link #permittedProbes()}. */
    public static final int MAX_PROBES = 60;

    private static final Duration MIN_WINDOW = Duration.ofSeconds(2);
    private static final Duration MAX_WINDOW = Duration.ofMinutes(5);
    private static final Duration MIN_TIME = Duration.ofMillis(1);
    private static final Duration MAX_TIME = Duration.ofDays(365);

    /** A copy of the builder, which never changes. */
    private final Builder values;

    private CircuitBreakerOptions(Builder from) {
        this.values = new Builder(from);
        List<String> problems = new ArrayList<>(from.problems);
        checkCount(problems, "requestVolumeThreshold", values.requestVolumeThreshold, 1, Integer.MAX_VALUE);
        checkRatio(problems, "failureRatio", values.failureRatio);
        checkTime(problems, "minimumResponseTime", values.minimumResponseTime, Duration.ZERO, MAX_TIME);
        checkRatio(problems, "slowRatio", values.slowRatio);
        checkTime(problems, "openCircuitDuration", values.openCircuitDuration, MIN_TIME, MAX_TIME);
        checkTime(problems, "sleepWindow", values.sleepWindow, MIN_TIME, MAX_TIME);
        checkCount(problems, "permittedProbes", values.permittedProbes, 1, MAX_PROBES);
        checkTime(problems, "probeTimeout", values.probeTimeout, MIN_TIME, MAX_TIME);
        checkTime(problems, "rollingWindow", values.rollingWindow, MIN_WINDOW, MAX_WINDOW);
        if (!values.rollingWindow.equals(Duration.ofSeconds(values.rollingWindow.toSeconds()))) {
            problems.add("rollingWindow is in whole seconds, but is " + values.rollingWindow);
        }
        checkCount(problems, "minimumVotingInstances", values.minimumVotingInstances, 0, Integer.MAX_VALUE);
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(printable(String.join("; ", problems)));
        }
    }

    /** Returns a builder with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder that begins with these options. */
    public Builder toBuilder() {
        return new Builder(values);
    }

    /** Returns the value of {@link Builder#enabled}. */
    public boolean enabled() {
        return values.enabled;
    }

    /** Returns the value of {@link Builder#requestVolumeThreshold}. */
    public int requestVolumeThreshold() {
        return values.requestVolumeThreshold;
    }

    /** Returns the value of {@link Builder#failureRatio}. */
    public double failureRatio() {
        return values.failureRatio;
    }

    /** Returns the value of {@link Builder#minimumResponseTime}. */
    public Duration minimumResponseTime() {
        return values.minimumResponseTime;
    }

    /** Returns the value of {@link Builder#slowRatio}. */
    public double slowRatio() {
        return values.slowRatio;
    }

    /** Returns the value of {@link Builder#openCircuitDuration}. */
    public Duration openCircuitDuration() {
        return values.openCircuitDuration;
    }

    /** Returns the value of {@link Builder#sleepWindow}. */
    public Duration sleepWindow() {
        return values.sleepWindow;
    }

    /** Returns the value of {@link Builder#permittedProbes}. */
    public int permittedProbes() {
        return values.permittedProbes;
    }

    /** Returns the value of {@link Builder#probeTimeout}. */
    public Duration probeTimeout() {
        return values.probeTimeout;
    }

    /** Returns the value of {@link Builder#rollingWindow}. */
    public Duration rollingWindow() {
        return values.rollingWindow;
    }

    /** Returns the value of {@link Builder#minimumVotingInstances}. */
    public int minimumVotingInstances() {
        return values.minimumVotingInstances;
    }

    /** Returns the value of {@link Builder#failureException}. */
    public Predicate<? super Throwable> failureException() {
        return values.failureException;
    }

    /** Returns the value of {@link Builder#ignoredException}. */
    public Predicate<? super Throwable> ignoredException() {
        return values.ignoredException;
    }

    /** Returns the value of {@link Builder#failureResult}. */
    public Predicate<Object> failureResult() {
        return values.failureResult;
    }

    /**
     * Returns a codec for a live configuration: these options, with those replaced that the configuration names. Its
     * keys and values are those of {@link Builder#properties(Map)}.
     *
     * <pre>{@code
     * watcher.onChange(change -> breaker.reconfigure(change.after().value()));
     * }</pre>
     */
    public ConfigCodec<CircuitBreakerOptions> codec() {
        return new Codec(this);
    }

    private record Codec(CircuitBreakerOptions base) implements ConfigCodec<CircuitBreakerOptions> {

        @Override
        public CircuitBreakerOptions decode(ConfigEntries entries) {
            return base.toBuilder().read(entries).build();
        }
    }

    private static void checkCount(List<String> problems, String name, int value, int min, int max) {
        if (value < min || value > max) {
            problems.add(name + " must be "
                    + (max == Integer.MAX_VALUE ? "at least " + min : "between " + min + " and " + max) + ", but is "
                    + value);
        }
    }

    private static void checkRatio(List<String> problems, String name, double value) {
        if (!(value > 0 && value <= 1)) {
            problems.add(name + " must be above 0 and at most 1, but is " + value);
        }
    }

    private static void checkTime(List<String> problems, String name, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            problems.add(name + " must be between " + min + " and " + max + ", but is " + value);
        }
    }

    /** Returns whether all options are equal. Predicates are equal if they are the same objects. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CircuitBreakerOptions options && asList().equals(options.asList());
    }

    @Override
    public int hashCode() {
        return asList().hashCode();
    }

    private List<Object> asList() {
        return List.of(
                values.enabled,
                values.requestVolumeThreshold,
                values.failureRatio,
                values.minimumResponseTime,
                values.slowRatio,
                values.openCircuitDuration,
                values.sleepWindow,
                values.permittedProbes,
                values.probeTimeout,
                values.rollingWindow,
                values.minimumVotingInstances,
                values.failureException,
                values.ignoredException,
                values.failureResult);
    }

    @Override
    public String toString() {
        return "CircuitBreakerOptions[enabled=" + values.enabled + ", requestVolumeThreshold="
                + values.requestVolumeThreshold
                + ", failureRatio=" + values.failureRatio + ", minimumResponseTime=" + values.minimumResponseTime
                + ", slowRatio="
                + values.slowRatio + ", openCircuitDuration=" + values.openCircuitDuration + ", sleepWindow="
                + values.sleepWindow
                + ", permittedProbes=" + values.permittedProbes + ", probeTimeout=" + values.probeTimeout
                + ", rollingWindow="
                + values.rollingWindow + ", minimumVotingInstances=" + values.minimumVotingInstances
                + ", failureException="
                + values.failureException + ", ignoredException=" + values.ignoredException + ", failureResult="
                + values.failureResult
                + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private boolean enabled = true;
        private int requestVolumeThreshold = 20;
        private double failureRatio = 0.5;
        private Duration minimumResponseTime = Duration.ZERO;
        private double slowRatio = 0.5;
        private Duration openCircuitDuration = Duration.ofSeconds(5);
        private Duration sleepWindow = Duration.ofSeconds(5);
        private int permittedProbes = 3;
        private Duration probeTimeout = Duration.ofSeconds(10);
        private Duration rollingWindow = Duration.ofSeconds(10);
        private int minimumVotingInstances = 0;
        private Predicate<? super Throwable> failureException = failure -> true;
        private Predicate<? super Throwable> ignoredException =
                failure -> failure instanceof InterruptedException || failure instanceof CancellationException;
        private Predicate<Object> failureResult = result -> false;

        /** The properties that could not be read. */
        private final List<String> problems = new ArrayList<>();

        private Builder() {}

        private Builder(Builder from) {
            this.enabled = from.enabled;
            this.requestVolumeThreshold = from.requestVolumeThreshold;
            this.failureRatio = from.failureRatio;
            this.minimumResponseTime = from.minimumResponseTime;
            this.slowRatio = from.slowRatio;
            this.openCircuitDuration = from.openCircuitDuration;
            this.sleepWindow = from.sleepWindow;
            this.permittedProbes = from.permittedProbes;
            this.probeTimeout = from.probeTimeout;
            this.rollingWindow = from.rollingWindow;
            this.minimumVotingInstances = from.minimumVotingInstances;
            this.failureException = from.failureException;
            this.ignoredException = from.ignoredException;
            this.failureResult = from.failureResult;
        }

        /** Sets whether the breaker does anything. If not, every call of this instance passes uncounted. */
        public Builder enabled(boolean value) {
            this.enabled = value;
            return this;
        }

        /**
         * Sets how many calls all instances together must have made within the rolling window before the ratios count;
         * 1 or more, 20 by default. For an instance that opens by itself, only its own calls count.
         */
        public Builder requestVolumeThreshold(int value) {
            this.requestVolumeThreshold = value;
            return this;
        }

        /** Sets the share of failures at which the breaker opens; above 0, at most 1, 0.5 by default. */
        public Builder failureRatio(double value) {
            this.failureRatio = value;
            return this;
        }

        /**
         * Sets the time after which a call counts as slow. The default zero stands for never, which saves two readings
         * of the clock with each call that is timed. The breaker times each probe. Of the other calls it times all
         * while an instance makes less than two thousand a second, and otherwise a random share of at least a thousand
         * a second, which counts for all.
         */
        public Builder minimumResponseTime(Duration value) {
            this.minimumResponseTime = requireNonNull(value, "minimumResponseTime");
            return this;
        }

        /** Sets the share of slow calls at which the breaker opens; above 0, at most 1, 0.5 by default. */
        public Builder slowRatio(double value) {
            this.slowRatio = value;
            return this;
        }

        /** Sets how long the breaker stays open before the first round of probes; positive, 5 seconds by default. */
        public Builder openCircuitDuration(Duration value) {
            this.openCircuitDuration = requireNonNull(value, "openCircuitDuration");
            return this;
        }

        /**
         * Sets how long the breaker stays open after a round of probes that failed; positive, 5 seconds by default.
         * Each further round doubles it, up to sixteenfold.
         */
        public Builder sleepWindow(Duration value) {
            this.sleepWindow = requireNonNull(value, "sleepWindow");
            return this;
        }

        /**
         * Sets how many calls of the whole cluster pass as probes of one round, all of which must succeed; 1 to
         * {@value #MAX_PROBES}, 3 by default.
         */
        public Builder permittedProbes(int value) {
            this.permittedProbes = value;
            return this;
        }

        /**
         * Sets how long a probe may take before it counts as failed, and after which an unused permit is free again;
         * positive, 10 seconds by default.
         */
        public Builder probeTimeout(Duration value) {
            this.probeTimeout = requireNonNull(value, "probeTimeout");
            return this;
        }

        /** Sets how long a call counts; whole seconds, 2 seconds to 5 minutes, 10 seconds by default. */
        public Builder rollingWindow(Duration value) {
            this.rollingWindow = requireNonNull(value, "rollingWindow");
            return this;
        }

        /**
         * Sets how many instances must exceed a ratio themselves before the breaker opens for all. The default 0 stands
         * for the majority of the instances that make calls. An instance that sees no calls of others then waits a
         * second for theirs; 1 avoids that.
         */
        public Builder minimumVotingInstances(int value) {
            this.minimumVotingInstances = value;
            return this;
        }

        /** Sets which exceptions count as failures; the others count as successes. */
        public Builder failureException(Predicate<? super Throwable> value) {
            this.failureException = requireNonNull(value, "failureException");
            return this;
        }

        /**
         * Sets which exceptions do not count at all; this predicate is asked first. By default these are interrupts and
         * cancellations.
         */
        public Builder ignoredException(Predicate<? super Throwable> value) {
            this.ignoredException = requireNonNull(value, "ignoredException");
            return this;
        }

        /** Sets which results count as failures. */
        public Builder failureResult(Predicate<Object> value) {
            this.failureResult = requireNonNull(value, "failureResult");
            return this;
        }

        /**
         * Sets the options that a map names, such as {@code failureRatio=0.3} and {@code openCircuitDuration=5s}. The
         * name may have another spelling, such as {@code failure-ratio}. A duration is a number with one of the units
         * {@code ms}, {@code s}, {@code m} and {@code h}, or has the form of {@link Duration#parse}. {@link #build()}
         * reports unknown names and values that cannot be read.
         */
        public Builder properties(Map<String, String> values) {
            return read(ConfigEntries.ofText(PlainText.properties(values)));
        }

        /** Sets the options that a loaded properties file names. See {@link #properties(Map)}. */
        public Builder properties(Properties file) {
            return properties(file.stringPropertyNames().stream()
                    .collect(Collectors.toMap(name -> name, name -> file.getProperty(name))));
        }

        private Builder read(ConfigEntries entries) {
            TextOptions.read(entries, this, problems);
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if values are out of their ranges or properties could not be read, naming
         *     all of them
         */
        public CircuitBreakerOptions build() {
            return new CircuitBreakerOptions(this);
        }
    }
}
