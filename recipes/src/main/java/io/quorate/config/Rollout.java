package io.quorate.config;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Incubating;
import io.quorate.config.RolloutPlan.Stage;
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

    private static final Pattern STAGE = Pattern.compile("(\\d{1,9})(%?)");
    private static final Duration MAX_TIME = Duration.ofDays(7);

    private final List<Stage> stages;
    private final Duration bake;
    private final Duration applyTimeout;
    private final Consumer<String> progress;

    private Rollout(List<Stage> stages, Duration bake, Duration applyTimeout, Consumer<String> progress) {
        this.stages = stages;
        this.bake = bake;
        this.applyTimeout = applyTimeout;
        this.progress = progress;
    }

    /**
     * Returns a plan with stages such as {@code 1,25%}: one instance, then a quarter of them, and then all. Only
     * instances that use the change count, and each changed key gets at least one. A percentage is rounded up, and a
     * stage that adds no instance is skipped. End with {@code 100%} to watch all instances before the revision is
     * published.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static Rollout inStages(String stages) {
        List<Stage> targets = new ArrayList<>();
        for (String stage : requireNonNull(stages, "stages").split(",", -1)) {
            Matcher parts = STAGE.matcher(stage.strip());
            if (!parts.matches()) {
                throw new IllegalArgumentException(
                        printable("the stages of a rollout read like 1,25%, but these are '" + stages + "'"));
            }
            targets.add(
                    new Stage(Integer.parseInt(parts.group(1)), !parts.group(2).isEmpty()));
        }
        return new Rollout(List.copyOf(targets), Duration.ofMinutes(1), Duration.ofSeconds(30), line -> {});
    }

    /**
     * Returns this plan with the time for which the instances of each stage must stay healthy; 1 minute by default.
     *
     * @throws IllegalArgumentException unless it is between zero and 7 days
     */
    public Rollout bake(Duration time) {
        return new Rollout(
                stages, Bounds.requireBetween("bake", time, Duration.ZERO, MAX_TIME), applyTimeout, progress);
    }

    /**
     * Returns this plan with the time within which an instance must run the revision and pass its first health check;
     * 30 seconds by default.
     *
     * @throws IllegalArgumentException unless it is between 1 millisecond and 7 days
     */
    public Rollout applyWithin(Duration time) {
        return new Rollout(
                stages, bake, Bounds.requireBetween("applyWithin", time, Duration.ofMillis(1), MAX_TIME), progress);
    }

    /**
     * Returns this plan with a listener that receives a line for people at each stage. The lines contain no values, and
     * their wording may change. The thread that waits for the rollout calls it, or the callback executor for an
     * asynchronous one.
     */
    public Rollout onProgress(Consumer<String> listener) {
        return new Rollout(stages, bake, applyTimeout, requireNonNull(listener, "listener"));
    }

    RolloutPlan plan() {
        return new RolloutPlan(stages, bake, applyTimeout, progress);
    }
}
