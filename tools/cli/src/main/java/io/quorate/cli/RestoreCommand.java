package io.quorate.cli;

import io.quorate.Admin;
import io.quorate.Quorate;
import io.quorate.backup.BackupOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Checks a backup, or restores it. */
@Command(
        name = "restore",
        description = "Writes a backup of any backend into an empty namespace. Tokens and ids keep rising.",
        footer = {
            "",
            "Tasks and due times since the backup run again. If the command is interrupted, run it again.",
            "Example: quorate restore shop.backup"
        })
final class RestoreCommand implements Callable<Integer> {

    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private QuorateCommand parent;

    @Mixin
    private Dialog dialog = new Dialog();

    @Mixin
    private TargetOptions target = new TargetOptions();

    @Parameters(paramLabel = "FILE", description = "The backup.")
    @SuppressWarnings("NullAway.Init")
    private Path file;

    @Option(names = "--check", description = "Only checks the file and shows its content. Needs no backend.")
    private boolean check;

    @Option(
            names = "--tokens-above",
            paramLabel = "TOKEN",
            description = "Also exceeds this token. Needed only if your database refuses the tokens after a restore.")
    private long tokensAbove;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (check) {
            BackupCommand.print(Admin.checkBackup(file), parent.output());
            return 0;
        }
        try (Quorate quorate = parent.openLazily()) {
            BackupOptions options = target.with(dialog).tokensAbove(tokensAbove).build();
            TargetOptions.print(quorate.admin().restore(file, options), dialog, parent.output());
        }
        return 0;
    }
}
