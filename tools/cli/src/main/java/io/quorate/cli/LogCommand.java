package io.quorate.cli;

import io.quorate.embedded.log.LogTool;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Looks at the files of a member that is stopped. */
@Command(
        name = "log",
        description = "Checks, prints or salvages the data directory of a member that is stopped, as quorate-log does.")
final class LogCommand implements Runnable {

    @Parameters(
            arity = "0..*",
            paramLabel = "ARGUMENT",
            description = "check DIRECTORY, dump DIRECTORY or salvage DIRECTORY.")
    private List<String> arguments = List.of();

    /** Ends the process with the status of the tool. */
    @Override
    public void run() {
        LogTool.main(arguments.toArray(String[]::new));
    }
}
