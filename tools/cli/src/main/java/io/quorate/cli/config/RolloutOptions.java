package io.quorate.cli.config;

import io.quorate.config.Rollout;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that publish a revision of a configuration in steps. */
final class RolloutOptions {

    @Option(
            names = "--rollout",
            paramLabel = "STEPS",
            description = "Publishes in steps such as 1,25%%, and withdraws the change if an instance is unhealthy.")
    private @Nullable String steps;

    @Option(
            names = "--bake",
            paramLabel = "TIME",
            description = "How long the instances of each step must stay healthy. The default is 1m.")
    private @Nullable Duration bake;

    @Option(
            names = "--apply-timeout",
            paramLabel = "TIME",
            description = "How long the instances of a step may take to run the change. The default is 30s.")
    private @Nullable Duration applyTimeout;

    /** Returns the plan; empty if all instances get the revision at once. */
    Optional<Rollout> plan(PublishOptions others) {
        if (steps == null) {
            if (bake != null || applyTimeout != null) {
                throw new IllegalArgumentException("--bake and --apply-timeout need steps, such as --rollout 1,25%");
            }
            return Optional.empty();
        }
        if (others.isForced() || others.isCanary()) {
            throw new IllegalArgumentException(
                    "--rollout checks each step and chooses its own instances; omit --force and --canary");
        }
        Rollout plan = Rollout.inSteps(steps);
        plan = bake == null ? plan : plan.bake(bake);
        return Optional.of(applyTimeout == null ? plan : plan.applyWithin(applyTimeout));
    }
}
