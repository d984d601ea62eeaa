package io.quorate.cli.transfer;

import io.quorate.Quorate;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.Backups;
import io.quorate.cli.connect.Subcommand;
import io.quorate.cli.output.Dialog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Checks a backup, or restores it. */
@Command(
        name = "restore",
        description = "Writes a backup of any backend into an empty namespace. Tokens and ids keep rising.",
        footer = {
            "",
            "Tasks and due times since the backup run again. If the command is killed, run it again or cancel it.",
            "Example: quorate restore shop.backup"
        })
public final class RestoreCommand extends Subcommand implements Callable<Integer> {

    @Mixin
    private Dialog dialog = new Dialog();

    @Mixin
    private TransferDialog transfer = new TransferDialog();

    @Mixin
    private TargetOptions target = new TargetOptions();

    @Parameters(paramLabel = "FILE", arity = "0..1", description = "The backup.")
    private @Nullable Path file;

    @Option(names = "--cancel", description = "Opens the target of an unfinished restore again, as it was before.")
    private boolean cancel;

    @Option(names = "--check", description = "Only checks the file and shows its content. Needs no backend.")
    private boolean check;

    @Option(
            names = "--tokens-above",
            paramLabel = "TOKEN",
            description = "Also exceeds this token. Needed only if your database refuses the tokens after a restore.")
    private long tokensAbove;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (cancel && !check) {
            return cancel();
        }
        Path backup = file;
        if (backup == null) {
            throw new IllegalArgumentException("name the backup, as in: quorate restore shop.backup");
        }
        if (check) {
            BackupCommand.print(Backups.check(backup), parent.output());
            return 0;
        }
        BackupOptions options =
                target.addTo(transfer.options(dialog)).tokensAbove(tokensAbove).build();
        try (Quorate quorate = parent.openLazily()) {
            return transfer.run(
                    dialog,
                    () -> TargetOptions.print(
                            Backups.of(quorate.admin()).restore(backup, options), dialog, parent.output()));
        }
    }

    private int cancel() throws IOException, InterruptedException {
        try (Quorate quorate = parent.openWithoutSetup()) {
            transfer.ifInterrupted("the namespace may still be closed");
            return transfer.run(dialog, () -> {
                boolean cancelled = Backups.of(quorate.admin()).cancelRestore();
                parent.output().line(cancelled ? "the restore is cancelled" : "no restore is in progress", cancelled);
            });
        }
    }
}
