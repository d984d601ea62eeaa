package io.quorate.cli.transfer;

import io.quorate.Quorate;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.Backups;
import io.quorate.backup.RestoreResult;
import io.quorate.cli.connect.Credentials;
import io.quorate.cli.connect.Invocation;
import io.quorate.cli.connect.Subcommand;
import io.quorate.cli.connect.Uris;
import io.quorate.cli.output.Dialog;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import io.quorate.spi.Place;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Moves a namespace to another backend. */
@Command(
        name = "move",
        description = "Moves all data to another backend. The old one then refuses clients, and names the new one.",
        footer = {
            "",
            "Clients cannot work until they have the new URI."
                    + " If the command is killed, run it again or cancel the move.",
            "Example: quorate move --to postgresql://app@db.example/shop"
        })
public final class MoveCommand extends Subcommand implements Callable<Integer> {

    @Mixin
    private Dialog dialog = new Dialog();

    @Mixin
    private TransferDialog transfer = new TransferDialog();

    @Mixin
    private TargetOptions target = new TargetOptions();

    @Mixin
    private Credentials.OfTarget credentials = new Credentials.OfTarget();

    @Option(names = "--to", paramLabel = "URI", description = "The new backend.")
    private String to = "";

    @Option(names = "--cancel", description = "Opens the source of an unfinished move again, and with --to its target.")
    private boolean cancel;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (to.isEmpty() && !cancel) {
            throw new IllegalArgumentException("name the new backend with --to, or give --cancel");
        }
        Credentials given = credentials.with(parent.environment());
        try (Quorate quorate = cancel ? parent.openWithoutSetup() : parent.openLazily()) {
            return transfer.run(
                    dialog, cancel ? () -> cancel(quorate, given) : () -> move(Backups.of(quorate.admin()), given));
        }
    }

    private void move(Backups backups, Credentials given) throws IOException, InterruptedException {
        BackupOptions options = target.addTo(transfer.options(dialog)).build();
        TransferDialog.checkSourceExists(parent, options);
        RestoreResult result = Invocation.opensByUri(to, given)
                ? backups.move(Uris.flushing(to), options)
                : backups.move(parent.backend(to, given), to.replaceFirst("\\?.*", ""), options);
        TargetOptions.print(result, dialog, parent.output());
    }

    private void cancel(Quorate quorate, Credentials given) throws InterruptedException {
        transfer.ifInterrupted("the source and the target may still be closed");
        boolean cancelled;
        if (to.isEmpty()) {
            cancelled = Backups.of(quorate.admin()).cancelMove();
            dialog.say("note: a target stays closed until you also give --to");
        } else {
            String uri = Uris.deferringSetup(Uris.existing(Uris.flushing(to)));
            try (Backend backend =
                    Invocation.opensByUri(uri, given) ? Backends.create(uri) : parent.backend(uri, given)) {
                dialog.say("target: "
                        + Place.nameOf(
                                backend, quorate.context().sessionOptions().namespace()));
                cancelled = Backups.of(quorate.admin()).cancelMove(backend);
            }
        }
        parent.output().line(cancelled ? "the move is cancelled" : "no move is in progress", cancelled);
    }
}
