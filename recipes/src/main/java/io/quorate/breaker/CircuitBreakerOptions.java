package io.quorate.breaker;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.internal.Durations;
import io.quorate.internal.PlainText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * How a circuit breaker judges calls. An option that Resilience4j has too bears the same name and unit here.
 *
 * <p>All options except the predicates can also be set as text, from a {@linkplain Builder#properties(Properties)
 * properties file} or a {@linkplain #codec() live configuration}. Many threads may call the predicates at the same
 * time. If a predicate throws, the call counts as a failure. In place of an {@code ExecutionException} or a
 * {@code CompletionException}, the predicates get its cause.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
public final class CircuitBreakerOptions {

    /** The unit of a sliding window's size. */
    public enum SlidingWindowType {
        /** The window holds the latest calls, however old they are. */
        COUNT_BASED,
        /** The window holds the calls of the latest seconds. */
        TIME_BASED
    }

    private static final int DEFAULT_WINDOW = 100;
    private static final int MAX_WINDOW = 1_000_000;
    private static final int MAX_WAITS = 32;
    private static final Duration MIN_TIME = Duration.ofMillis(1);
    private static final Duration MAX_TIME = Duration.ofDays(365);

    /** A copy of the builder, which never changes. */
    private final Builder values;

    private CircuitBreakerOptions(Builder from) {
        this.values = new Builder(from);
        List<String> problems = new ArrayList<>(from.problems);
        checkCount(problems, "minimumNumberOfCalls", values.minimumNumberOfCalls, 1, Integer.MAX_VALUE);
        checkRate(problems, "failureRateThreshold", values.failureRateThreshold);
        checkTime(problems, "slowCallDurationThreshold", values.slowCallDurationThreshold, Duration.ZERO, MAX_TIME);
        checkRate(problems, "slowCallRateThreshold", values.slowCallRateThreshold);
        values.waits.forEach(wait -> checkTime(problems, "waitDurationInOpenState", wait, MIN_TIME, MAX_TIME));
        checkCount(
                problems,
                "permittedNumberOfCallsInHalfOpenState",
                values.permittedNumberOfCallsInHalfOpenState,
                1,
                Integer.MAX_VALUE);
        checkTime(problems, "trialTimeout", values.trialTimeout, MIN_TIME, MAX_TIME);
        checkCount(problems, "slidingWindowSize", slidingWindowSize(), 1, MAX_WINDOW);
        checkCount(problems, "consecutiveFailureThreshold", values.consecutiveFailureThreshold, 0, Integer.MAX_VALUE);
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

    /** Returns the value of {@link Builder#failureRateThreshold}. */
    public double failureRateThreshold() {
        return values.failureRateThreshold;
    }

    /** Returns the value of {@link Builder#consecutiveFailureThreshold}. */
    public int consecutiveFailureThreshold() {
        return values.consecutiveFailureThreshold;
    }

    /** Returns the value of {@link Builder#minimumNumberOfCalls}. */
    public int minimumNumberOfCalls() {
        return isCountBased()
                ? Math.min(values.minimumNumberOfCalls, slidingWindowSize())
                : values.minimumNumberOfCalls;
    }

    /** Returns the value of {@link Builder#slidingWindowType}. */
    public SlidingWindowType slidingWindowType() {
        return values.slidingWindowType;
    }

    /** Returns the value of {@link Builder#slidingWindowSize}. */
    public int slidingWindowSize() {
        int needed = isCountBased() ? Math.min(MAX_WINDOW, values.minimumNumberOfCalls) : 0;
        return values.slidingWindowSize.orElse(Math.max(DEFAULT_WINDOW, needed));
    }

    /** Returns the value of {@link Builder#slowCallDurationThreshold}. */
    public Duration slowCallDurationThreshold() {
        return values.slowCallDurationThreshold;
    }

    /** Returns the value of {@link Builder#slowCallRateThreshold}. */
    public double slowCallRateThreshold() {
        return values.slowCallRateThreshold;
    }

    /** Returns the value of {@link Builder#waitDurationInOpenState}. */
    public Duration waitDurationInOpenState() {
        return values.waits.get(0);
    }

    /** Returns the value of {@link Builder#permittedNumberOfCallsInHalfOpenState}. */
    public int permittedNumberOfCallsInHalfOpenState() {
        return values.permittedNumberOfCallsInHalfOpenState;
    }

    /** Returns the value of {@link Builder#trialTimeout}. */
    public Duration trialTimeout() {
        return values.trialTimeout;
    }

    /** Returns the value of {@link Builder#recordException}. */
    public Predicate<? super Throwable> recordException() {
        return values.recordException;
    }

    /** Returns the value of {@link Builder#ignoreException}. */
    public Predicate<? super Throwable> ignoreException() {
        return values.ignoreException;
    }

    /** Returns the value of {@link Builder#recordResult}. */
    public Predicate<Object> recordResult() {
        return values.recordResult;
    }

    private boolean isCountBased() {
        return values.slidingWindowType == SlidingWindowType.COUNT_BASED;
    }

    /** Returns the nanoseconds for which the breaker stays open after a number of failed trials. */
    @ForAuthors
    public long waitNanos(int failedTrials) {
        return values.waits.get(Math.min(failedTrials, values.waits.size() - 1)).toNanos();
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

    private static void checkRate(List<String> problems, String name, double value) {
        if (!(value >= 1 && value <= 100)) {
            problems.add(name + " must be a percentage between 1 and 100, but is " + value);
        }
    }

    private static void checkTime(List<String> problems, String name, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            problems.add(name + " must be between " + Durations.format(min) + " and " + Durations.format(max)
                    + ", but is " + Durations.format(value));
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

    /** Returns whether all other options are equal. A lambda that captures a variable is another object each time. */
    @ForAuthors
    @SuppressWarnings("ReferenceEquality") // Only a shortcut.
    public boolean equalsWithoutPredicates(CircuitBreakerOptions other) {
        return this == other || withoutPredicates().equals(other.withoutPredicates());
    }

    private List<Object> asList() {
        return List.of(withoutPredicates(), values.recordException, values.ignoreException, values.recordResult);
    }

    private Map<String, Object> withoutPredicates() {
        Map<String, Object> byName = new LinkedHashMap<>();
        byName.put("enabled", enabled());
        byName.put("failureRateThreshold", failureRateThreshold());
        byName.put("consecutiveFailureThreshold", consecutiveFailureThreshold());
        byName.put("minimumNumberOfCalls", minimumNumberOfCalls());
        byName.put("slidingWindowType", slidingWindowType());
        byName.put("slidingWindowSize", slidingWindowSize());
        byName.put("slowCallDurationThreshold", slowCallDurationThreshold());
        byName.put("slowCallRateThreshold", slowCallRateThreshold());
        byName.put("waitDurationInOpenState", values.waits);
        byName.put("permittedNumberOfCallsInHalfOpenState", permittedNumberOfCallsInHalfOpenState());
        byName.put("trialTimeout", trialTimeout());
        return byName;
    }

    @Override
    public String toString() {
        Map<String, Object> shown = withoutPredicates();
        shown.replaceAll((name, value) -> value instanceof Duration time ? Durations.format(time) : value);
        shown.put(
                "waitDurationInOpenState",
                values.waits.stream().map(Durations::format).toList());
        return "CircuitBreakerOptions" + shown;
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private boolean enabled = true;
        private double failureRateThreshold = 50;
        private int consecutiveFailureThreshold;
        private int minimumNumberOfCalls = 20;
        private SlidingWindowType slidingWindowType = SlidingWindowType.COUNT_BASED;
        private OptionalInt slidingWindowSize = OptionalInt.empty();
        private Duration slowCallDurationThreshold = Duration.ZERO;
        private double slowCallRateThreshold = 50;
        private List<Duration> waits = List.of(Duration.ofSeconds(5));
        private int permittedNumberOfCallsInHalfOpenState = 10;
        private Duration trialTimeout = Duration.ofSeconds(3);
        private Predicate<? super Throwable> recordException = failure -> true;
        private Predicate<? super Throwable> ignoreException = failure -> false;
        private Predicate<Object> recordResult = result -> false;

        /** The properties that could not be read. */
        private final List<String> problems = new ArrayList<>();

        private Builder() {}

        private Builder(Builder from) {
            this.enabled = from.enabled;
            this.failureRateThreshold = from.failureRateThreshold;
            this.consecutiveFailureThreshold = from.consecutiveFailureThreshold;
            this.minimumNumberOfCalls = from.minimumNumberOfCalls;
            this.slidingWindowType = from.slidingWindowType;
            this.slidingWindowSize = from.slidingWindowSize;
            this.slowCallDurationThreshold = from.slowCallDurationThreshold;
            this.slowCallRateThreshold = from.slowCallRateThreshold;
            this.waits = from.waits;
            this.permittedNumberOfCallsInHalfOpenState = from.permittedNumberOfCallsInHalfOpenState;
            this.trialTimeout = from.trialTimeout;
            this.recordException = from.recordException;
            this.ignoreException = from.ignoreException;
            this.recordResult = from.recordResult;
        }

        /** Sets whether the breaker does anything. If not, every call of this instance passes uncounted. */
        public Builder enabled(boolean value) {
            this.enabled = value;
            return this;
        }

        /** Sets the percentage of failed calls at which the breaker opens; 1 to 100, 50 by default. */
        public Builder failureRateThreshold(double value) {
            this.failureRateThreshold = value;
            return this;
        }

        /**
         * Sets how many calls of an instance must fail in a row to open the breaker, whatever the rate and the
         * {@linkplain #minimumNumberOfCalls minimum number of calls}. The default 0 turns this off. Slow calls count
         * likewise. Only calls within the sliding window count.
         */
        public Builder consecutiveFailureThreshold(int value) {
            this.consecutiveFailureThreshold = value;
            return this;
        }

        /**
         * Sets how many calls the window must hold before a rate may open the breaker; 1 or more, 20 by default. The
         * size of a count-based window caps the number.
         */
        public Builder minimumNumberOfCalls(int value) {
            this.minimumNumberOfCalls = value;
            return this;
        }

        /** Sets whether the size of the window is in calls, which is the default, or in seconds. */
        public Builder slidingWindowType(SlidingWindowType value) {
            this.slidingWindowType = requireNonNull(value, "slidingWindowType");
            return this;
        }

        /**
         * Sets how many of its latest calls or seconds each instance judges; 1 to 1,000,000. The default is 100, or the
         * minimum number of calls if a count-based window needs that.
         */
        public Builder slidingWindowSize(int value) {
            this.slidingWindowSize = OptionalInt.of(value);
            return this;
        }

        /**
         * Sets the time after which a call counts as slow, even if it never ends. The default zero stands for never,
         * which saves two readings of the clock.
         */
        public Builder slowCallDurationThreshold(Duration value) {
            this.slowCallDurationThreshold = requireNonNull(value, "slowCallDurationThreshold");
            return this;
        }

        /** Sets the percentage of slow calls at which the breaker opens; 1 to 100, 50 by default. */
        public Builder slowCallRateThreshold(double value) {
            this.slowCallRateThreshold = value;
            return this;
        }

        /** Sets how long the breaker stays open before each trial; positive, 5 seconds by default. */
        public Builder waitDurationInOpenState(Duration value) {
            this.waits = List.of(requireNonNull(value, "waitDurationInOpenState"));
            return this;
        }

        /**
         * Sets a wait that depends on the attempt to close, such as an exponential back-off. It replaces
         * {@link #waitDurationInOpenState}.
         *
         * @param value this method calls it for the attempts 1 to 32; later attempts repeat the last wait. A wait is at
         *     most 365 days
         */
        public Builder waitIntervalFunctionInOpenState(IntFunction<Duration> value) {
            requireNonNull(value, "waitIntervalFunctionInOpenState");
            this.waits = IntStream.rangeClosed(1, MAX_WAITS)
                    .mapToObj(value)
                    .map(wait -> wait.compareTo(MAX_TIME) > 0 ? MAX_TIME : wait)
                    .toList();
            return this;
        }

        /**
         * Sets how many calls pass at most in one trial; 1 or more, 10 by default. A trial begins with a single call,
         * whose failure opens the breaker again. After a success, the calls of the next second follow, and their rates
         * decide.
         */
        public Builder permittedNumberOfCallsInHalfOpenState(int value) {
            this.permittedNumberOfCallsInHalfOpenState = value;
            return this;
        }

        /**
         * Sets how long the breaker waits for a trial call before it counts a failure; positive, 3 seconds by default.
         * The call continues. If it succeeds later and is not slow, the breaker closes then.
         */
        public Builder trialTimeout(Duration value) {
            this.trialTimeout = requireNonNull(value, "trialTimeout");
            return this;
        }

        /** Sets which exceptions count as failures; the others count as successes. By default all do. */
        public Builder recordException(Predicate<? super Throwable> value) {
            this.recordException = requireNonNull(value, "recordException");
            return this;
        }

        /**
         * Sets which exceptions do not count at all; this predicate is asked first. By default there are none. Even an
         * interrupt or a cancellation counts, because many timeouts end a call in that way.
         */
        public Builder ignoreException(Predicate<? super Throwable> value) {
            this.ignoreException = requireNonNull(value, "ignoreException");
            return this;
        }

        /**
         * Sets which results count as failures. By default none does. A null result is a success, and the predicate
         * never sees it. The predicate runs on the thread that ends the call. If it throws, the call fails and counts
         * as if it had thrown that exception. A stage that {@link CircuitBreaker#call} has returned keeps its result,
         * and counts as a failure.
         */
        public Builder recordResult(Predicate<Object> value) {
            this.recordResult = requireNonNull(value, "recordResult");
            return this;
        }

        /**
         * Sets the options that a map names, such as {@code failureRateThreshold=30} and
         * {@code waitDurationInOpenState=5s}. The name may have another spelling, such as
         * {@code failure-rate-threshold}. A duration is a number with one of the units {@code ms}, {@code s}, {@code m}
         * and {@code h}, or has the form of {@link Duration#parse}. {@link #build()} reports unknown names and values
         * that cannot be read.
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
