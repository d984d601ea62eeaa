package io.quorate.cli.server;

import io.quorate.cli.connect.Subcommand;
import io.quorate.cli.output.Dialog;
import io.quorate.cli.output.ExitStatus;
import io.quorate.cli.output.Notices;
import io.quorate.cli.output.Times;
import io.quorate.embedded.RemoteMember;
import io.quorate.spi.BackendView;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes the members of an embedded ensemble of several processes. */
@Command(
        name = "member",
        description = "Adds a member to a running ensemble of several processes, or removes one, while clients use it.",
        footer = {
            "",
            "It connects like a member, so run it where one runs, with its configuration.",
            "Example: quorate member add 4 app-4.example:7400 --config quorate.properties"
        })
public final class MemberCommand extends Subcommand implements Callable<Integer> {

    @Parameters(
            index = "0",
            paramLabel = "ACTION",
            description = "add: the member votes as soon as it has everything. observe: it never votes. remove.")
    private String action = "";

    @Parameters(index = "1", paramLabel = "ID", description = "The id of the member.")
    private int id;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "HOST:PORT",
            description = "The address of a new member, or the new one of a present member.")
    private String address = "";

    @Mixin
    private Dialog dialog = new Dialog();

    @Mixin
    private MemberConfig config = new MemberConfig();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            defaultValue = "10m",
            description = "How long to wait until the change is complete. The default is ${DEFAULT-VALUE}.")
    private Duration wait = Duration.ZERO;

    @Override
    public Integer call() throws IOException, InterruptedException {
        RemoteMember ensemble = config.connect(parent)
                .asOperator(parent.operator().name(), parent.operator().reason());
        parent.notices().preparing();
        try {
            List<BackendView.Member> members = ensemble.describe().members();
            Optional<BackendView.Member> before = members.stream()
                    .filter(member -> member.name().equals("member-" + id))
                    .findFirst();
            if (action.equals("remove")
                    && before.filter(BackendView.Member::voter).isPresent()) {
                confirmRemoval(
                        members.stream().filter(BackendView.Member::voter).count() - 1);
            }
            // After a signal, the operator is advised to check the outcome with "quorate members".
            parent.notices().changing("members");
            parent.notices().say("waiting until the change is complete, for at most " + Times.text(wait));
            switch (action) {
                case "add" -> ensemble.addMember(id, address, wait);
                case "observe" -> ensemble.addObserver(id, address, wait);
                case "remove" -> ensemble.removeMember(id, wait);
                default ->
                    throw new IllegalArgumentException(
                            "the action must be add, observe or remove, not \"" + action + "\"");
            }
            report(before);
            return 0;
        } catch (IllegalStateException e) {
            parent.notices().say(String.valueOf(e.getMessage()));
            return ExitStatus.FAILED;
        }
    }

    /** Asks before a removal that these settings cannot undo, or that leaves no second copy of the data. */
    private void confirmRemoval(long votersLeft) throws IOException {
        if (votersLeft == 1) {
            confirm("only one voter remains, and the loss of its disk loses data");
        }
        if (votersLeft > 0 && config.load(parent.environment()).id() == id) {
            confirm("the member of these settings leaves, and its clients lose their connection."
                    + " To undo that, you need the settings of a remaining voter");
        }
    }

    private void confirm(String effect) {
        if (!dialog.confirm(effect)) {
            throw new IllegalStateException("nothing was changed, because the removal was not confirmed");
        }
    }

    /** Prints the former state of the member, and the command that restores it. */
    private void report(Optional<BackendView.Member> before) {
        Notices notices = parent.notices();
        if (before.isPresent()) {
            boolean voted = before.get().voter();
            String former = before.get().address().orElse("");
            notices.changed(
                    "member " + id + " was " + (voted ? "a voter" : "an observer") + " at " + former,
                    "member",
                    voted ? "add" : "observe",
                    id,
                    former);
        } else if (!action.equals("remove")) {
            notices.changed("member " + id + " is new", "member", "remove", id);
        }
    }
}
