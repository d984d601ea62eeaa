package io.quorate.cli;

import io.quorate.Quorate;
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
            "Clients cannot work until they have the new URI. If the command is interrupted, run it again or cancel the move.",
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

    @ArgGroup(multiplicity = "1")
    private Action action = new Action();

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (Quorate quorate = parent.openLazily()) {
            if (action.cancel) {
                boolean cancelled = quorate.admin().cancelMove();
                parent.output().line(cancelled ? "the move is cancelled" : "no move is in progress", cancelled);
            } else {
                TargetOptions.print(
                        quorate.admin().move(action.to, target.with(dialog).build()), dialog, parent.output());
            }
        }
        return 0;
    }
}
