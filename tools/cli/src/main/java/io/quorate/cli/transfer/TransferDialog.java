package io.quorate.cli.transfer;

import io.quorate.BackendUnavailableException;
import io.quorate.Quorate;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.Doubt;
import io.quorate.backup.UnfinishedTransfer;
import io.quorate.cli.connect.Invocation;
import io.quorate.cli.output.Dialog;
import io.quorate.cli.output.ExitStatus;
import io.quorate.cli.output.Notices;
import io.quorate.cli.process.Signals;
import io.quorate.spi.Place;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The dialog of a backup, a restore, a move or a recovery. It asks about a place that looks wrong. After a signal or a
 * failure it prints the state, and the commands that continue from there.
 */
final class TransferDialog {

    /** The work of a command. */
    @FunctionalInterface
    interface Work {
        void run() throws IOException, InterruptedException;
    }

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Option(
            names = "--allow",
            split = ",",
            paramLabel = "CASE",
            description = "Continues although the place looks wrong in this way, which --yes does not."
                    + " The refusal names the case.")
    private List<String> allowed = new ArrayList<>();

    /** The likely mistakes that the operator has accepted by typing their labels, so that none is asked twice. */
    private final Set<Doubt> typed = EnumSet.noneOf(Doubt.class);

    /** The state that the work has reported after it failed or was interrupted during its writes. */
    private Optional<UnfinishedTransfer> unfinished = Optional.empty();

    private String usualState = "this run has changed nothing";

    BackupOptions.Builder options(Dialog dialog) {
        return BackupOptions.builder()
                .progress(dialog::report)
                .notices(dialog::say)
                .confirmation(dialog::confirm)
                .allow(allowed.stream().map(TransferDialog::doubt).toArray(Doubt[]::new))
                .onDoubt((doubt, finding) ->
                        typed.contains(doubt) || (dialog.confirmByWord(finding, doubt.label()) && typed.add(doubt)))
                .onUnfinished(state -> unfinished = Optional.of(state));
    }

    private static Doubt doubt(String label) {
        return Stream.of(Doubt.values())
                .filter(doubt -> doubt.label().equals(label))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalArgumentException("'" + label + "' is not a value for --allow; write one of "
                                + Stream.of(Doubt.values()).map(Doubt::label).toList()));
    }

    /** Refuses an unused source before a session creates the mistyped path of its URI. */
    static void checkSourceExists(Invocation parent, BackupOptions options) throws InterruptedException {
        if (!parent.hasZooKeeperPath()) {
            return;
        }
        try (Quorate reader = parent.openWithoutSetup()) {
            Place place = reader.admin().place();
            if (place.namespacesBelow().isEmpty()) {
                place.doubt().ifPresent(finding -> options.checkAllowed(Doubt.EMPTY_SOURCE, finding));
            }
        } catch (BackendUnavailableException e) {
            // A closed namespace exists.
            if (e.reason() != BackendUnavailableException.Reason.MOVED
                    && e.reason() != BackendUnavailableException.Reason.RESTORING) {
                throw e;
            }
        }
    }

    /** Runs the work until it ends or a signal arrives, and returns the exit status. */
    int run(Dialog dialog, Work work) throws IOException, InterruptedException {
        try (Signals signals = new Signals()) {
            try {
                work.run();
                return 0;
            } catch (IOException | InterruptedException | RuntimeException e) {
                boolean isInterrupted =
                        Thread.interrupted() || e instanceof InterruptedException || signals.isInterrupted();
                if (isInterrupted || unfinished.isPresent()) {
                    dialog.say((isInterrupted ? "interrupted: " : "failed: ")
                            + unfinished.map(UnfinishedTransfer::state).orElse(usualState));
                    printNextCommands(dialog);
                }
                if (!isInterrupted) {
                    throw e;
                }
                return signals.isInterrupted() ? signals.exitStatus() : ExitStatus.FAILED;
            }
        }
    }

    /** Sets the state to print after an interrupt, for work that reports none. */
    void ifInterrupted(String state) {
        usualState = state;
    }

    private void printNextCommands(Dialog dialog) {
        String again = line(spec.root().commandLine().getParseResult().originalArgs());
        dialog.say("to finish: " + again);
        if (unfinished.filter(UnfinishedTransfer::canBeCancelled).isPresent()) {
            dialog.say("to cancel: " + again + " --cancel");
        }
        unfinished
                .flatMap(UnfinishedTransfer::replaced)
                .ifPresent(file -> dialog.say("to go back: " + restoreOf(file)));
    }

    /** Returns the command that restores a file into this command's target. */
    private String restoreOf(Path file) {
        List<String> words = new ArrayList<>(List.of("restore", file.toString(), "--replace"));
        String ofTarget = spec.name().equals("move") ? "--to(-.*)?" : "--(uri|tls-.*|digest-file)";
        for (CommandSpec command : List.of(spec.root(), spec)) {
            for (CommandLine.Model.OptionSpec option :
                    command.commandLine().getParseResult().matchedOptions()) {
                String name = option.longestName();
                if (name.matches(ofTarget) || name.equals("--namespace")) {
                    words.add(name.equals("--to") ? "--uri" : name.replace("--to-", "--"));
                    words.add(String.valueOf(option.<Object>getValue()));
                }
            }
        }
        return line(words);
    }

    /** Returns a command line for a shell, without the passwords of URIs. */
    static String line(List<String> arguments) {
        return arguments.stream()
                .map(word -> word.replaceAll(
                                "(?i)([?&][^=&]*(password|secret|digest)(?!File=)[^=&]*=)[^&]*", "$1PASSWORD")
                        .replaceFirst("(//[^:/]*:).*@", "$1PASSWORD@"))
                .map(Notices::quoted)
                .collect(Collectors.joining(" ", "quorate ", ""));
    }
}
