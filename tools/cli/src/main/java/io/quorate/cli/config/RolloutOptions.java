package io.quorate.cli.config;

import io.quorate.config.Rollout;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that publish a revision of a configuration in stages. */
final class RolloutOptions {

    @Option(
            names = "--rollout",
            paramLabel = "STAGES",
            description = "Publishes in stages such as 1,25%%, and withdraws the change if an instance is unhealthy.")
    private @Nullable String stages;

    @Option(
            names = "--bake",
            paramLabel = "TIME",
            description = "How long the instances of each stage must stay healthy. The default is 1m.")
    private @Nullable Duration bake;

    @Option(
            names = "--apply-timeout",
            paramLabel = "TIME",
            description = "How long the instances of a stage may take to run the change. The default is 30s.")
    private @Nullable Duration applyTimeout;

    /** Returns the plan; empty if all instances get the revision at once. */
    Optional<Rollout> plan(PublishOptions others) {
        if (stages == null) {
            if (bake != null || applyTimeout != null) {
                throw new IllegalArgumentException("--bake and --apply-timeout need stages, such as --rollout 1,25%");
            }
            return Optional.empty();
        }
        if (others.isForced() || others.isCanary()) {
            throw new IllegalArgumentException(
                    "--rollout checks each stage and chooses its own instances; omit --force and --canary");
        }
        Rollout plan = Rollout.inStages(stages);
        plan = bake == null ? plan : plan.bake(bake);
        return Optional.of(applyTimeout == null ? plan : plan.applyWithin(applyTimeout));
    }
}
