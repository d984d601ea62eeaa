package io.quorate.cli.transfer;

import io.quorate.Quorate;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.BackupSummary;
import io.quorate.backup.Backups;
import io.quorate.cli.connect.Subcommand;
import io.quorate.cli.output.Dialog;
import io.quorate.cli.output.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Writes a backup. */
@Command(
        name = "backup",
        description = "Writes all persistent entries of one revision into a file, while clients work.",
        footer = {"", "The file contains the secrets of configurations.", "Example: quorate backup shop.backup"})
public final class BackupCommand extends Subcommand implements Callable<Integer> {

    @Mixin
    private Dialog dialog = new Dialog();

    @Mixin
    private TransferDialog transfer = new TransferDialog();

    @Parameters(paramLabel = "FILE", description = "The file to write.")
    @SuppressWarnings("NullAway.Init")
    private Path file;

    @Override
    public Integer call() throws IOException, InterruptedException {
        BackupOptions options = transfer.options(dialog).build();
        transfer.ifInterrupted("the backend is unchanged, and " + file + " is either unchanged or complete");
        try (Quorate quorate = parent.openLazily()) {
            return transfer.run(dialog, () -> {
                TransferDialog.checkSourceExists(parent, options);
                BackupSummary summary = Backups.of(quorate.admin()).backup(file, options);
                dialog.say("wrote " + file.toAbsolutePath());
                print(summary, parent.output());
            });
        }
    }

    static void print(BackupSummary summary, Output output) {
        Map<String, Object> item = new LinkedHashMap<>();
        item.put("id", summary.id());
        item.put("namespace", summary.namespace().toString());
        item.put("taken", summary.takenAt());
        item.put("revision", summary.revision());
        item.put("entries", summary.entries());
        item.put("accessLists", summary.accessLists());
        item.put("omitted", summary.omitted());
        List<Map<String, Object>> roots = new ArrayList<>();
        summary.entriesByRoot().forEach((root, entries) -> {
            Map<String, Object> row = new LinkedHashMap<>();
            row.put("key", "/" + root);
            row.put("entries", entries);
            roots.add(row);
        });
        item.put("content", roots);
        output.item(item);
    }
}
