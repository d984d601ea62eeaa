package io.quorate.discovery;

import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;

/**
 * How a client divides its calls among the instances of a service.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
public final class BalancerOptions {

    /** The default of {@link #failuresToEject()}. */
    public static final int DEFAULT_FAILURES_TO_EJECT = 5;

    /** The default of {@link #ejectionTime()}: 30 seconds. */
    public static final Duration DEFAULT_EJECTION_TIME = Duration.ofSeconds(30);

    /** The default of {@link #patience()}: 2 seconds. */
    public static final Duration DEFAULT_PATIENCE = Duration.ofSeconds(2);

    private static final Duration MAX_TIME = Duration.ofDays(1);

    private final Optional<String> zone;
    private final int failuresToEject;
    private final Duration ejectionTime;
    private final Predicate<? super Throwable> failureException;
    private final Optional<Path> lastGoodFile;
    private final Duration patience;

    private BalancerOptions(Builder from) {
        this.zone = from.zone;
        this.failuresToEject = from.failuresToEject;
        this.ejectionTime = from.ejectionTime;
        this.failureException = from.failureException;
        this.lastGoodFile = from.lastGoodFile;
        this.patience = from.patience;
        RegistrationOptions.checkZone(zone);
        if (failuresToEject < 1) {
            throw new IllegalArgumentException(
                    "the number of failures to eject an instance must be positive, but is " + failuresToEject);
        }
        checkTime("ejection time", ejectionTime, Duration.ofMillis(1));
        checkTime("patience", patience, Duration.ZERO);
    }

    private static void checkTime(String name, Duration time, Duration shortest) {
        if (time.compareTo(shortest) < 0 || time.compareTo(MAX_TIME) > 0) {
            throw new IllegalArgumentException(
                    "the " + name + " must be " + shortest + " to " + MAX_TIME + ", but is " + time);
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

    /** Returns the value of {@link Builder#zone}. */
    public Optional<String> zone() {
        return zone;
    }

    /** Returns the value of {@link Builder#failuresToEject}. */
    public int failuresToEject() {
        return failuresToEject;
    }

    /** Returns the value of {@link Builder#ejectionTime}. */
    public Duration ejectionTime() {
        return ejectionTime;
    }

    /** Returns the value of {@link Builder#failureException}. */
    public Predicate<? super Throwable> failureException() {
        return failureException;
    }

    /** Returns the value of {@link Builder#lastGoodFile}. */
    public Optional<Path> lastGoodFile() {
        return lastGoodFile;
    }

    /** Returns the value of {@link Builder#patience}. */
    public Duration patience() {
        return patience;
    }

    @Override
    public String toString() {
        return "BalancerOptions[zone=" + zone + ", failuresToEject=" + failuresToEject + ", ejectionTime="
                + ejectionTime + ", lastGoodFile=" + lastGoodFile + ", patience=" + patience + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private Optional<String> zone = Optional.empty();
        private int failuresToEject = DEFAULT_FAILURES_TO_EJECT;
        private Duration ejectionTime = DEFAULT_EJECTION_TIME;
        private Predicate<? super Throwable> failureException = failure -> failure instanceof Exception
                && !(failure instanceof InterruptedException
                        || failure instanceof ClosedByInterruptException
                        || failure instanceof CancellationException);
        private Optional<Path> lastGoodFile = Optional.empty();
        private Duration patience = DEFAULT_PATIENCE;

        private Builder() {}

        private Builder(BalancerOptions from) {
            this.zone = from.zone;
            this.failuresToEject = from.failuresToEject;
            this.ejectionTime = from.ejectionTime;
            this.failureException = from.failureException;
            this.lastGoodFile = from.lastGoodFile;
            this.patience = from.patience;
        }

        /**
         * Sets the zone of this client. Calls go to instances in this zone; to others only if it has none, or more than
         * half of them are ejected. By default calls go to all instances.
         */
        public Builder zone(String value) {
            this.zone = Optional.of(value);
            return this;
        }

        /**
         * Sets after how many consecutive failures an instance is ejected; at least 1,
         * {@value #DEFAULT_FAILURES_TO_EJECT} by default.
         */
        public Builder failuresToEject(int value) {
            this.failuresToEject = value;
            return this;
        }

        /**
         * Sets for how long an instance is ejected the first time; 1 millisecond to 1 day, 30 seconds by default. If
         * its next call fails, it is ejected for twice that time, then for three times, and so on up to ten times.
         */
        public Builder ejectionTime(Duration value) {
            this.ejectionTime = value;
            return this;
        }

        /**
         * Sets which exceptions are failures of the instance. By default these are all except errors, interrupts and
         * cancellations. Leave out exceptions that say something about the request alone. Called by the thread that
         * reports the failure.
         */
        public Builder failureException(Predicate<? super Throwable> value) {
            this.failureException = value;
            return this;
        }

        /**
         * Sets a file that keeps the latest instances, for a start while the backend is down. Each service and process
         * needs its own. By default there is none.
         */
        public Builder lastGoodFile(Path value) {
            this.lastGoodFile = Optional.of(value);
            return this;
        }

        /**
         * Sets how long to wait for the backend before the last good file is used; 0 to 1 day, 2 seconds by default.
         */
        public Builder patience(Duration value) {
            this.patience = value;
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range, naming it
         */
        public BalancerOptions build() {
            return new BalancerOptions(this);
        }
    }
}
