package io.quorate.config;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.Incubating;
import io.quorate.spi.kit.Bounds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The plan of a {@linkplain ConfigPublisher#rollOut rollout}: which instances get a revision first, and for how long
 * they must stay healthy. Immutable: each setter returns a new plan.
 */
@Incubating
public final class Rollout {

    private static final Pattern STEP = Pattern.compile("(\\d{1,9})(%?)");
    private static final Duration MAX_TIME = Duration.ofDays(7);

    private final List<Step> steps;
    private final Duration bake;
    private final Duration applyTimeout;
    private final Consumer<String> progress;

    private Rollout(List<Step> steps, Duration bake, Duration applyTimeout, Consumer<String> progress) {
        this.steps = steps;
        this.bake = bake;
        this.applyTimeout = applyTimeout;
        this.progress = progress;
    }

    /**
     * Returns a plan with steps such as {@code 1,25%}: one instance, then a quarter of them, and then all. Only
     * instances that use the change count, and each changed key gets at least one. A percentage is rounded up, and a
     * step that adds no instance is skipped. End with {@code 100%} to watch all instances before the revision is
     * published.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static Rollout inSteps(String steps) {
        List<Step> targets = new ArrayList<>();
        for (String step : requireNonNull(steps, "steps").split(",", -1)) {
            Matcher parts = STEP.matcher(step.strip());
            if (!parts.matches()) {
                throw new IllegalArgumentException(
                        printable("the steps of a rollout read like 1,25%, but these are '" + steps + "'"));
            }
            targets.add(
                    new Step(Integer.parseInt(parts.group(1)), !parts.group(2).isEmpty()));
        }
        return new Rollout(List.copyOf(targets), Duration.ofMinutes(1), Duration.ofSeconds(30), line -> {});
    }

    /**
     * Returns this plan with the time for which the instances of each step must stay healthy; 1 minute by default.
     *
     * @throws IllegalArgumentException unless it is between zero and 7 days
     */
    public Rollout bake(Duration time) {
        return new Rollout(steps, Bounds.requireBetween("bake", time, Duration.ZERO, MAX_TIME), applyTimeout, progress);
    }

    /**
     * Returns this plan with the time within which an instance must run the revision and pass its first health check;
     * 30 seconds by default.
     *
     * @throws IllegalArgumentException unless it is between 1 millisecond and 7 days
     */
    public Rollout applyWithin(Duration time) {
        return new Rollout(
                steps, bake, Bounds.requireBetween("applyWithin", time, Duration.ofMillis(1), MAX_TIME), progress);
    }

    /**
     * Returns this plan with a listener that receives a line for people at each step. The lines contain no values, and
     * their wording may change. The thread that waits for the rollout calls it, or the callback executor for an
     * asynchronous one.
     */
    public Rollout onProgress(Consumer<String> listener) {
        return new Rollout(steps, bake, applyTimeout, requireNonNull(listener, "listener"));
    }

    /** Returns the steps in their order. */
    @ForAuthors
    public List<Step> steps() {
        return steps;
    }

    /** Returns the value of {@link #bake}. */
    @ForAuthors
    public Duration bakeTime() {
        return bake;
    }

    /** Returns the value of {@link #applyWithin}. */
    @ForAuthors
    public Duration applyTimeout() {
        return applyTimeout;
    }

    /** Returns the value of {@link #onProgress}. */
    @ForAuthors
    public Consumer<String> progress() {
        return progress;
    }

    /** The size of a canary: a number of instances, or a percentage of them. */
    @ForAuthors
    public record Step(int amount, boolean isPercent) {

        /** Checks the range. */
        public Step {
            if (amount < 1 || (isPercent && amount > 100)) {
                throw new IllegalArgumentException("a canary needs at least 1 instance, or between 1 and 100 percent,"
                        + " but this one has " + amount + (isPercent ? " percent" : ""));
            }
        }
    }
}
