package io.quorate.config;

import io.quorate.ForAuthors;
import io.quorate.internal.Printable;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** The settings of a {@link Rollout}, for the publisher that runs it. The methods that set them describe them. */
@ForAuthors
public record RolloutPlan(List<Stage> stages, Duration bakeTime, Duration applyTimeout, Consumer<String> progress) {

    /** Returns the settings of a rollout. */
    public static RolloutPlan of(Rollout rollout) {
        return rollout.plan();
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }

    /** The size of a canary: a number of instances, or a percentage of them. */
    public record Stage(int amount, boolean isPercent) {

        /** Checks the range. */
        public Stage {
            if (amount < 1 || (isPercent && amount > 100)) {
                throw new IllegalArgumentException("a canary needs at least 1 instance, or between 1 and 100 percent,"
                        + " but this one has " + amount + (isPercent ? " percent" : ""));
            }
        }
    }
}
