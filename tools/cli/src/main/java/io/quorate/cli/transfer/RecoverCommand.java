package io.quorate.cli.transfer;

import io.quorate.backup.BackupOptions;
import io.quorate.backup.Doubt;
import io.quorate.backup.Progress;
import io.quorate.backup.TransferRefusedException;
import io.quorate.cli.connect.Subcommand;
import io.quorate.cli.output.Dialog;
import io.quorate.cli.output.ExitStatus;
import io.quorate.embedded.ClusterRecovery;
import io.quorate.embedded.ClusterRecovery.Risk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes a new cluster from one data directory. */
@Command(
        name = "recover",
        description =
                "Makes a new cluster from the directory of one stopped member, a restored copy of it, or embedded:DIR.",
        footer = {
            "",
            "Stop all members first, and recover only one directory. Start the others with empty directories.",
            "Example: quorate recover /var/lib/orders/data"
        })
public final class RecoverCommand extends Subcommand implements Callable<Integer> {

    @Mixin
    private Dialog dialog = new Dialog();

    @Mixin
    private TransferDialog transfer = new TransferDialog();

    @Parameters(paramLabel = "DIRECTORY", description = "The data directory.")
    private String directory = "";

    @Option(names = "--check", description = "Only shows what the directory has.")
    private boolean check;

    @Option(
            names = "--clients-stopped",
            description = "States that no client runs, so that there is no need to wait for leases to end.")
    private boolean clientsStopped;

    @Option(
            names = "--longest-session-timeout",
            paramLabel = "TIME",
            defaultValue = "60s",
            description =
                    "The longest session timeout of all clients. The default is 60s, the longest that members grant.")
    private Duration longestSessionTimeout = Duration.ZERO;

    @Option(
            names = "--save-in",
            paramLabel = "DIRECTORY",
            description = "Where the copy of the directory is saved first. The default is the directory itself.")
    private @Nullable Path saveIn;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try {
            return transfer.run(dialog, this::recover);
        } catch (IllegalStateException e) {
            dialog.say("quorate: " + e.getMessage());
            return ExitStatus.FAILED;
        }
    }

    private void recover() throws InterruptedException {
        Path path = Path.of(directory.replaceFirst("^embedded:", "")).toAbsolutePath();
        BackupOptions options = transfer.options(dialog).build();
        BiPredicate<Risk, String> accepts = (risk, finding) -> {
            options.checkAllowed(doubtOf(risk), finding);
            return true;
        };
        try (ClusterRecovery recovery = ClusterRecovery.open(path)) {
            parent.announce(path
                    + recovery.cluster().map(name -> ", of the cluster " + name).orElse(""));
            Map<String, Object> found = new LinkedHashMap<>();
            found.put("member", recovery.member());
            found.put("revision", recovery.revision());
            found.put("entries", recovery.entries());
            recovery.lastWrite().ifPresent(time -> found.put("lastWrite", time));
            if (!check) {
                recovery.check(accepts);
                if (!dialog.confirm(loss(recovery))) {
                    throw new TransferRefusedException("nothing was changed");
                }
                waitForOldSessions();
                transfer.ifInterrupted("the recovery is not complete, and the member may refuse to start until it is");
                found.put(
                        "tokensAbove",
                        recovery.complete(
                                accepts,
                                saveIn == null ? path : saveIn,
                                saved -> dialog.say("the former directory is saved in " + saved),
                                parent.operator().name(),
                                parent.operator().reason()));
                dialog.say(nextSteps(recovery));
            }
            parent.output().item(found);
        }
    }

    private static Doubt doubtOf(Risk risk) {
        return switch (risk) {
            case EMPTY_SOURCE -> Doubt.EMPTY_SOURCE;
            case OUTDATED_SOURCE -> Doubt.OUTDATED_SOURCE;
            case RUNNING_MEMBERS -> Doubt.RUNNING_MEMBERS;
            case MISSING_IDENTITY -> Doubt.MISSING_IDENTITY;
        };
    }

    private static String loss(ClusterRecovery recovery) {
        return "a new cluster begins with the " + recovery.entries() + " entries of member " + recovery.member()
                + " at revision " + recovery.revision()
                + recovery.lastWrite().map(time -> ", last written at " + time).orElse("")
                + ". Later writes that only other members have are lost, and so are all sessions."
                + " All members of the old cluster must be stopped";
    }

    private void waitForOldSessions() throws InterruptedException {
        long seconds =
                clientsStopped ? 0 : longestSessionTimeout.plusMillis(999).toSeconds();
        for (long done = 0; done < seconds; done++) {
            dialog.report(new Progress(Progress.Phase.WAITING_FOR_OLD_SESSIONS, done, seconds));
            TimeUnit.SECONDS.sleep(1);
        }
    }

    private static String nextSteps(ClusterRecovery recovery) {
        return "Start member " + recovery.member() + " with this directory. "
                + (recovery.otherMembers().isEmpty()
                        ? "To add more members, use quorate member add."
                        : "Then start the members " + recovery.otherMembers() + " with empty directories.");
    }
}
