package io.quorate.cli;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.inspector.Inspector;
import io.quorate.inspector.InspectorOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Runs a small server for the processes of this machine. */
@Command(
        name = "serve",
        description =
                "Runs a durable server for the processes of this machine, with the inspector, until it is stopped.",
        footer = {
            "",
            "It listens on loopback only and has one member: while it is stopped, no client can acquire a lock.",
            "Example: quorate serve /var/lib/quorate"
        })
final class ServeCommand implements Callable<Integer> {

    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private QuorateCommand parent;

    @Parameters(paramLabel = "DIRECTORY", description = "The directory for the data, which is made if it is missing.")
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "2181",
            description = "The port for clients. The default is ${DEFAULT-VALUE}.")
    private int port;

    @Option(
            names = "--inspector-port",
            paramLabel = "PORT",
            defaultValue = "2180",
            description = "The port of the inspector. The default is ${DEFAULT-VALUE}.")
    private int inspectorPort;

    @Option(names = "--actions", description = "Lets the inspector change something, such as evict a holder.")
    private boolean actions;

    @Override
    public Integer call() throws IOException, InterruptedException {
        InspectorOptions options =
                InspectorOptions.builder().port(inspectorPort).actions(actions).build();
        try (Signals signals = new Signals();
                EmbeddedEnsemble ensemble =
                        EmbeddedEnsemble.durable(directory, 1).start();
                ZooKeeperPort clients = ensemble.openZooKeeperPort(port);
                Quorate quorate = Quorate.open(ensemble.backend());
                Inspector inspector = Inspector.start(quorate, options)) {
            parent.output().line("clients: zookeeper://" + clients.connectString(), clients.connectString());
            parent.messages().println("inspector: " + inspector.operatorUri());
            parent.messages().flush();
            signals.await();
        }
        return 0;
    }
}
