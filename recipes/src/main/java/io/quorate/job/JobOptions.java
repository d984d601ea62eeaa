package io.quorate.job;

import java.time.Duration;
import java.time.InstantSource;

/**
 * How a scheduled job behaves. If the instances of a job differ, each one applies its own options.
 *
 * <p>Immutable; made by a {@linkplain #builder builder}.
 */
public final class JobOptions {

    /** The default of {@link #tolerance()}: 5 minutes. */
    public static final Duration DEFAULT_TOLERANCE = Duration.ofMinutes(5);

    /** The default of {@link #closeGrace()}: 10 seconds. */
    public static final Duration DEFAULT_CLOSE_GRACE = Duration.ofSeconds(10);

    private static final Duration MAX_TOLERANCE = Duration.ofDays(1_000);

    private final MissedRuns missedRuns;
    private final Duration tolerance;
    private final boolean repeatLostRuns;
    private final Duration closeGrace;
    private final InstantSource clock;

    private JobOptions(Builder from) {
        this.missedRuns = from.missedRuns;
        this.tolerance = from.tolerance;
        this.repeatLostRuns = from.repeatLostRuns;
        this.closeGrace = from.closeGrace;
        this.clock = from.clock;
        if (tolerance.isNegative() || tolerance.compareTo(MAX_TOLERANCE) > 0) {
            throw new IllegalArgumentException(
                    "the tolerance must be 0 to " + MAX_TOLERANCE.toDays() + " days, but is " + tolerance);
        }
        if (closeGrace.isNegative()) {
            throw new IllegalArgumentException("the close grace must not be negative, but is " + closeGrace);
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

    /** Returns the value of {@link Builder#missedRuns}. */
    public MissedRuns missedRuns() {
        return missedRuns;
    }

    /** Returns the value of {@link Builder#tolerance}. */
    public Duration tolerance() {
        return tolerance;
    }

    /** Returns the value of {@link Builder#repeatLostRuns}. */
    public boolean repeatLostRuns() {
        return repeatLostRuns;
    }

    /** Returns the value of {@link Builder#closeGrace}. */
    public Duration closeGrace() {
        return closeGrace;
    }

    /** Returns the value of {@link Builder#clock}. */
    public InstantSource clock() {
        return clock;
    }

    /** The policy for due times that passed while no instance could run the job. */
    public enum MissedRuns {
        /** They are skipped. Only the latest one runs, if it is within the {@linkplain Builder#tolerance tolerance}. */
        SKIP,
        /** The latest one runs, the others are skipped. */
        LATEST,
        /** The latest 100 run, one after another and the oldest first. Earlier ones are skipped. */
        ALL
    }

    @Override
    public String toString() {
        return "JobOptions[missedRuns=" + missedRuns + ", tolerance=" + tolerance + ", repeatLostRuns=" + repeatLostRuns
                + ", closeGrace=" + closeGrace + ", clock=" + clock + "]";
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder {

        private MissedRuns missedRuns = MissedRuns.LATEST;
        private Duration tolerance = DEFAULT_TOLERANCE;
        private boolean repeatLostRuns = false;
        private Duration closeGrace = DEFAULT_CLOSE_GRACE;
        private InstantSource clock = InstantSource.system();

        private Builder() {}

        private Builder(JobOptions from) {
            this.missedRuns = from.missedRuns;
            this.tolerance = from.tolerance;
            this.repeatLostRuns = from.repeatLostRuns;
            this.closeGrace = from.closeGrace;
            this.clock = from.clock;
        }

        /**
         * Sets what happens to due times that passed while no instance could run the job. The default is to run the
         * latest one.
         */
        public Builder missedRuns(MissedRuns value) {
            this.missedRuns = value;
            return this;
        }

        /**
         * Sets how late a run may start with {@link MissedRuns#SKIP}, and by how much the clocks of the instances may
         * differ without a skipped due time; 0 to 1,000 days, 5 minutes by default.
         */
        public Builder tolerance(Duration value) {
            this.tolerance = value;
            return this;
        }

        /**
         * Sets whether a run that did not reach its end, because its instance crashed, was cut off or shut down, is
         * repeated on another instance. The work is then done at least once, otherwise at most once, which is the
         * default. A run whose instance crashed is repeated up to three times.
         */
        public Builder repeatLostRuns(boolean value) {
            this.repeatLostRuns = value;
            return this;
        }

        /**
         * Sets how long a run in progress may continue after the job or its client is closed; not negative, 10 seconds
         * by default. The body is then told to stop. It gets one more second, or the grace again if that is shorter,
         * before another instance may run the job.
         */
        public Builder closeGrace(Duration value) {
            this.closeGrace = value;
            return this;
        }

        /** Sets the clock that due times are compared with. The default is the system's. */
        public Builder clock(InstantSource value) {
            this.clock = value;
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is out of its range, naming it
         */
        public JobOptions build() {
            return new JobOptions(this);
        }
    }
}
