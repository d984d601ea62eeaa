package io.quorate.cli.transfer;

import io.quorate.backup.BackupOptions;
import io.quorate.backup.RestoreResult;
import io.quorate.cli.output.Dialog;
import io.quorate.cli.output.Output;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the commands that write into a namespace. */
final class TargetOptions {

    @Option(names = "--replace", description = "Saves and deletes the target's entries. By default it must be empty.")
    private boolean replace;

    @Option(
            names = "--clients-stopped",
            description = "States that no client runs, so that there is no need to wait for leases to end.")
    private boolean clientsStopped;

    @Option(
            names = "--longest-session-timeout",
            paramLabel = "TIME",
            description = "The longest session timeout of all clients. The default is 60s,"
                    + " or more if the backend knows of more.")
    private @Nullable Duration longestSessionTimeout;

    @Option(
            names = "--save-in",
            paramLabel = "DIRECTORY",
            description = "Where --replace saves the target's entries. The default is beside the backup,"
                    + " or the working directory for a move.")
    private @Nullable Path saveIn;

    BackupOptions.Builder addTo(BackupOptions.Builder options) {
        options.replace(replace).clientsStopped(clientsStopped);
        if (saveIn != null) {
            options.saveDirectory(saveIn);
        }
        if (longestSessionTimeout != null) {
            options.longestSessionTimeout(longestSessionTimeout);
        }
        return options;
    }

    static void print(RestoreResult result, Dialog dialog, Output output) {
        result.notes().forEach(note -> dialog.say("note: " + note));
        Map<String, Object> item = new LinkedHashMap<>();
        item.put("entries", result.entries());
        item.put("tokensAbove", result.revision());
        result.replaced().ifPresent(file -> item.put("replaced", file.toString()));
        output.item(item);
    }
}
