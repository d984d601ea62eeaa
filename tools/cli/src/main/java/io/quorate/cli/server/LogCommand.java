package io.quorate.cli.server;

import io.quorate.cli.connect.Subcommand;
import io.quorate.cli.output.ExitStatus;
import io.quorate.embedded.internal.log.LogTool;
import io.quorate.embedded.internal.log.LogTool.Verb;
import java.io.PrintWriter;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Examines and repairs the files of a member that is stopped. */
@Command(
        name = "log",
        description = "Checks, prints or salvages the data directory of a member that is stopped.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {
            "0:intact or salvaged",
            "1:damaged",
            "125:wrong usage, or the directory cannot be opened or contains no data"
        })
public final class LogCommand extends Subcommand.Group {

    private static final int DAMAGED = 1;

    private static final String MEMBER = "The directory of one member, such as /var/lib/app/member-1.";
    private static final String MEMBERS = MEMBER + " Or its parent, for all members in it.";

    @Command(description = "Proves that the files contain all acknowledged records, or names the damage.")
    int check(@Parameters(paramLabel = "DIRECTORY", description = MEMBERS) Path directory) {
        return perform(Verb.CHECK, directory);
    }

    @Command(description = "Prints the epochs, snapshots and records, up to the first damage.")
    int dump(@Parameters(paramLabel = "DIRECTORY", description = MEMBERS) Path directory) {
        return perform(Verb.DUMP, directory);
    }

    @Command(description = "Saves the intact part of damaged files. The old files stay, with the prefix aside-.")
    int salvage(@Parameters(paramLabel = "DIRECTORY", description = MEMBER) Path directory) {
        return perform(Verb.SALVAGE, directory);
    }

    private int perform(Verb verb, Path directory) {
        if (spec.root().findOption("--json").<Boolean>getValue()) {
            throw new ParameterException(spec.commandLine(), "quorate log prints only text; leave out --json");
        }
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        LogTool tool = new LogTool(out::println, line -> err.println("quorate: " + line), System::currentTimeMillis);
        return switch (tool.run(verb, directory)) {
            case OK -> 0;
            case DAMAGED -> DAMAGED;
            case UNAVAILABLE -> ExitStatus.FAILED;
        };
    }
}
