package io.quorate.cli;

import io.quorate.Quorate;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.RestoreResult;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** Moves a namespace to another backend. */
@Command(
        name = "move",
        description = "Moves all data to another backend. The old one then refuses clients, and names the new one.",
        footer = {
            "",
            "Clients cannot work until they have the new URI."
                    + " If the command is interrupted, run it again or cancel the move.",
            "Example: quorate move --to postgresql://app@db.example/shop"
        })
final class MoveCommand implements Callable<Integer> {

    /** One of the two is given. */
    static final class Action {

        @Option(names = "--to", required = true, paramLabel = "URI", description = "The new backend.")
        private String to = "";

        @Option(names = "--cancel", required = true, description = "Opens the source of an interrupted move again.")
        private boolean cancel;
    }

    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private QuorateCommand parent;

    @Mixin
    private Dialog dialog = new Dialog();

    @Mixin
    private TargetOptions target = new TargetOptions();

    @Mixin
    private Credentials.OfTarget credentials = new Credentials.OfTarget();

    @ArgGroup(multiplicity = "1")
    private Action action = new Action();

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (Quorate quorate = parent.openLazily()) {
            if (action.cancel) {
                boolean cancelled = quorate.admin().cancelMove();
                parent.output().line(cancelled ? "the move is cancelled" : "no move is in progress", cancelled);
            } else {
                TargetOptions.print(move(quorate), dialog, parent.output());
            }
        }
        return 0;
    }

    private RestoreResult move(Quorate quorate) throws IOException, InterruptedException {
        BackupOptions options = target.with(dialog).build();
        Credentials given = credentials.with(parent.environment());
        if (given.isEmpty()) {
            return quorate.admin().move(action.to, options);
        }
        String location = action.to.replaceFirst("\\?.*", "");
        return quorate.admin().move(parent.backend(action.to, given), location, options);
    }
}
