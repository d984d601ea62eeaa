package io.quorate.cli.config;

import io.quorate.cli.connect.Operator;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.UpdateParts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of all commands that publish a revision of a configuration. */
final class PublishOptions {

    private static final Pattern SHARE = Pattern.compile("(\\d{1,9})%");

    @Option(
            names = "--dry-run",
            description = "Prints the difference and the answers of the running instances, and publishes nothing.")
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
            description = "Publishes only to this instance or session, or to a share such as 10%%."
                    + " Repeat it for more names.")
    private List<String> canary = new ArrayList<>();

    @Option(names = "--on", paramLabel = "REVISION", description = "Fails unless this revision is current.")
    private @Nullable Long expected;

    @Option(
            names = "--for-later-release",
            paramLabel = "KEY",
            description = "A key that no running instance needs to know.")
    private List<String> laterKeys = new ArrayList<>();

    @Option(
            names = "--keep-history",
            paramLabel = "N",
            description = "How many revisions the history keeps from now on. At first it keeps "
                    + UpdateParts.DEFAULT_HISTORY + ".")
    private @Nullable Integer history;

    @Option(names = "--new", description = "Creates a configuration although another one has a similar name.")
    private boolean isNew;

    boolean isNew() {
        return isNew;
    }

    boolean isDryRun() {
        return isDryRun;
    }

    boolean isForced() {
        return isForced;
    }

    boolean isCanary() {
        return !canary.isEmpty();
    }

    /** Returns an update with these options. */
    ConfigUpdate applyTo(ConfigUpdate change, Operator operator) {
        if (isDryRun && isForced) {
            throw new IllegalArgumentException("--dry-run only checks, and --force skips the check; choose one");
        }
        ConfigUpdate update = change.by(operator.name());
        update = isForced ? update.force() : update.checkWithin(timeout);
        update = expected == null ? update : update.ifRevision(expected);
        update = operator.reason().isEmpty() ? update : update.because(operator.reason());
        update = history == null ? update : update.keepHistory(history);
        for (String key : laterKeys) {
            update = update.forLaterRelease(key);
        }
        if (canary.isEmpty()) {
            return update;
        }
        Matcher share = SHARE.matcher(String.join(" ", canary));
        return share.matches()
                ? update.asCanaryForPercent(Integer.parseInt(share.group(1)))
                : update.asCanaryFor(canary);
    }
}
