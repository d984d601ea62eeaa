package io.quorate.queue;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Optional;

/**
 * How a client uses a queue. The capacity and the number of deliveries apply to the tasks that it puts, the other
 * options to the tasks that it takes.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
public final class TaskQueueOptions {

    /** The default of {@link #maxDeliveries()}. */
    public static final int DEFAULT_MAX_DELIVERIES = 30;

    private static final int MOST_DELIVERIES = 1_000;
    private static final Duration LONGEST_DELAY = Duration.ofDays(1);
    private static final Duration LONGEST_TIMEOUT = Duration.ofDays(365);

    private final int capacity;
    private final int maxDeliveries;
    private final Duration firstRetryDelay;
    private final Duration longestRetryDelay;
    private final Optional<Duration> processingTimeout;

    private TaskQueueOptions(Builder from) {
        this.capacity = from.capacity;
        this.maxDeliveries = from.maxDeliveries;
        this.firstRetryDelay = from.firstRetryDelay;
        this.longestRetryDelay = from.longestRetryDelay;
        this.processingTimeout = from.processingTimeout;
        check("capacity", capacity, TaskQueue.MAX_TASKS);
        check("number of deliveries", maxDeliveries, MOST_DELIVERIES);
        check("first retry delay", firstRetryDelay, Duration.ZERO, LONGEST_DELAY);
        check("longest retry delay", longestRetryDelay, firstRetryDelay, LONGEST_DELAY);
        processingTimeout.ifPresent(value -> check("processing timeout", value, Duration.ofMillis(1), LONGEST_TIMEOUT));
    }

    private static void check(String name, Duration value, Duration least, Duration most) {
        if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
            throw new IllegalArgumentException(
                    "the " + name + " must be " + least + " to " + most + ", but is " + value);
        }
    }

    private static void check(String name, int value, int most) {
        if (value < 1 || value > most) {
            throw new IllegalArgumentException("the " + name + " must be 1 to " + most + ", but is " + value);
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

    /** Returns the value of {@link Builder#capacity}. */
    public int capacity() {
        return capacity;
    }

    /** Returns the value of {@link Builder#maxDeliveries}. */
    public int maxDeliveries() {
        return maxDeliveries;
    }

    /** Returns the first value of {@link Builder#retryDelay}. */
    public Duration firstRetryDelay() {
        return firstRetryDelay;
    }

    /** Returns the second value of {@link Builder#retryDelay}. */
    public Duration longestRetryDelay() {
        return longestRetryDelay;
    }

    /** Returns the value of {@link Builder#processingTimeout}; empty if there is no limit. */
    public Optional<Duration> processingTimeout() {
        return processingTimeout;
    }

    @Override
    public String toString() {
        return "TaskQueueOptions[capacity=" + capacity + ", maxDeliveries=" + maxDeliveries + ", firstRetryDelay="
                + firstRetryDelay + ", longestRetryDelay=" + longestRetryDelay + ", processingTimeout="
                + processingTimeout + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private int capacity = TaskQueue.MAX_TASKS;
        private int maxDeliveries = DEFAULT_MAX_DELIVERIES;
        private Duration firstRetryDelay = Duration.ofSeconds(1);
        private Duration longestRetryDelay = Duration.ofSeconds(30);
        private Optional<Duration> processingTimeout = Optional.empty();

        private Builder() {}

        private Builder(TaskQueueOptions from) {
            this.capacity = from.capacity;
            this.maxDeliveries = from.maxDeliveries;
            this.firstRetryDelay = from.firstRetryDelay;
            this.longestRetryDelay = from.longestRetryDelay;
            this.processingTimeout = from.processingTimeout;
        }

        /**
         * Sets how many tasks the queue can have; 1 to {@value TaskQueue#MAX_TASKS}, which is the default. Use the same
         * number in all clients that put tasks.
         */
        public Builder capacity(int value) {
            this.capacity = value;
            return this;
        }

        /**
         * Sets after how many failed deliveries a task is set aside; 1 to 1,000,
         * {@value TaskQueueOptions#DEFAULT_MAX_DELIVERIES} by default. It holds for the tasks that are put with these
         * options. With the default delays, a task that always fails is set aside after 12 minutes.
         */
        public Builder maxDeliveries(int value) {
            this.maxDeliveries = value;
            return this;
        }

        /**
         * Sets how long a task waits that this client gives back as failed. After its first failure, a task is
         * delivered again at once. After the second one it waits for the first delay, which then doubles with each
         * failure. The delay applies to all consumers.
         *
         * @param first 0 to 1 day, in whole milliseconds; 1 second by default. With 0, a task never waits
         * @param longest the first delay to 1 day; 30 seconds by default
         */
        public Builder retryDelay(Duration first, Duration longest) {
            this.firstRetryDelay = requireNonNull(first, "first");
            this.longestRetryDelay = requireNonNull(longest, "longest");
            return this;
        }

        /**
         * Sets how long this client may keep a task; 1 millisecond to 365 days, no limit by default. After that the
         * lease is lost with the cause {@code DEADLINE_PASSED}, and the delivery has failed. The thread that works on
         * the task is not interrupted.
         */
        public Builder processingTimeout(Duration value) {
            this.processingTimeout = Optional.of(requireNonNull(value, "value"));
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range, naming it
         */
        public TaskQueueOptions build() {
            return new TaskQueueOptions(this);
        }
    }
}
