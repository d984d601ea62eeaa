package io.quorate.cli.server;

import io.quorate.BackendUnavailableException;
import io.quorate.Quorate;
import io.quorate.cli.connect.Subcommand;
import io.quorate.cli.process.Signals;
import io.quorate.inspector.Inspector;
import io.quorate.inspector.InspectorOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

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
        InspectorOptions options = InspectorOptions.builder()
                .port(port)
                .actions(actions)
                .configValues(configValues)
                .build();
        try (Signals signals = new Signals();
                Quorate quorate = open();
                Inspector inspector = Inspector.start(quorate, options)) {
            parent.output()
                    .line(
                            inspector.operatorUri().toString(),
                            inspector.operatorUri().toString());
            signals.await();
        }
        return 0;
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
