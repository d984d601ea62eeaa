package io.quorate.cli;

import io.quorate.config.ConfigUpdate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options that say how an update of a configuration reaches the instances. */
final class RolloutOptions {

    private static final Pattern SHARE = Pattern.compile("(\\d{1,9})%");

    @Option(names = "--dry-run", description = "Lets the running instances check the change, and publishes nothing.")
    private boolean isDryRun;

    @Option(names = "--force", description = "Publishes without asking the instances, and ends a running canary.")
    private boolean isForced;

    @Option(
            names = "--check-timeout",
            paramLabel = "TIME",
            defaultValue = "5s",
            description = "How long the instances may take to answer. The default is 5s.")
    private Duration timeout = Duration.ZERO;

    @Option(
            names = "--canary",
            paramLabel = "INSTANCE",
            description = "Publishes only to this instance, or to a share such as 10%%. Repeat it for more names.")
    private List<String> canary = new ArrayList<>();

    boolean isDryRun() {
        return isDryRun;
    }

    boolean isCanary() {
        return !canary.isEmpty();
    }

    /** Returns an update with these options. */
    ConfigUpdate applyTo(ConfigUpdate update) {
        if (isDryRun && isForced) {
            throw new IllegalArgumentException("--dry-run only checks, and --force skips the check; choose one");
        }
        ConfigUpdate checked = isForced ? update.force() : update.checkWithin(timeout);
        if (canary.isEmpty()) {
            return checked;
        }
        Matcher share = SHARE.matcher(String.join(" ", canary));
        return share.matches()
                ? checked.asCanaryForPercent(Integer.parseInt(share.group(1)))
                : checked.asCanaryFor(canary);
    }
}
