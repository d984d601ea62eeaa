package io.quorate.cli.server;

import io.quorate.BackendUnavailableException;
import io.quorate.Quorate;
import io.quorate.cli.connect.Subcommand;
import io.quorate.cli.process.Signals;
import io.quorate.inspector.Inspector;
import io.quorate.inspector.InspectorOptions;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** Shows the inspector of any backend. */
@Command(name = "inspect", description = "Shows the backend on a web page, until it is stopped.")
public final class InspectCommand extends Subcommand implements Callable<Integer> {

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "2180",
            description = "The port of the page. The default is ${DEFAULT-VALUE}; 0 is any that is free.")
    private int port;

    @Option(names = "--actions", description = "Lets the page change something, such as evict a holder.")
    private boolean actions;

    @Option(
            names = "--config-values",
            description = "Lets the page show the values of configurations, and with --actions edit them.")
    private boolean configValues;

    @Override
    public Integer call() throws IOException, InterruptedException {
        InspectorOptions.Builder options =
                InspectorOptions.builder().port(port).actions(actions).configValues(configValues);
        // The default of --operator is the login of this process, but several people may use the page.
        if (isOperatorNamed()) {
            options.operator(parent.operator().name());
        }
        try (Signals signals = new Signals();
                Quorate quorate = open();
                Inspector inspector = Inspector.start(quorate, options.build())) {
            parent.output()
                    .line(
                            inspector.operatorUri().toString(),
                            inspector.operatorUri().toString());
            signals.await();
        }
        return 0;
    }

    private boolean isOperatorNamed() {
        return Stream.iterate(spec.root().commandLine().getParseResult(), Objects::nonNull, ParseResult::subcommand)
                .anyMatch(command -> command.hasMatchedOption("--operator"));
    }

    /** Continues without a session if the backend does not serve, because the page of the members shows the cause. */
    private Quorate open() throws InterruptedException {
        try {
            return parent.open();
        } catch (BackendUnavailableException e) {
            parent.notices().say(String.valueOf(e.getMessage()));
            parent.notices().say("the page shows only the members until a session opens");
            return parent.openLazily();
        }
    }
}
