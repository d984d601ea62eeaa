package io.quorate.cli.server;

import io.quorate.Quorate;
import io.quorate.cli.connect.Subcommand;
import io.quorate.cli.connect.Uris;
import io.quorate.cli.output.ExitStatus;
import io.quorate.cli.process.Signals;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.MemberOptions;
import io.quorate.embedded.MemberStatus;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.embedded.ZooKeeperPortOptions;
import io.quorate.inspector.Inspector;
import io.quorate.inspector.InspectorOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a small server for the processes of this machine, or one member of several. */
@Command(
        name = "serve",
        description =
                "Runs a durable server for ZooKeeper clients and for Quorate, with the inspector, until it is stopped.",
        footer = {
            "",
            "With a directory, it listens on loopback only and has one member.",
            "With the settings of a member, three of its processes are a server that survives a failure.",
            "Example: quorate serve /var/lib/quorate"
        })
public final class ServeCommand extends Subcommand implements Callable<Integer> {

    @Parameters(
            arity = "0..1",
            paramLabel = "DIRECTORY",
            description = "The directory for the data, which is made if it is missing.")
    private @Nullable Path directory;

    @Mixin
    private MemberConfig config = new MemberConfig();

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "2181",
            description = "The port for clients, unless the settings have one. The default is ${DEFAULT-VALUE}.")
    private int port;

    @Option(
            names = "--all-users",
            description = "Lets each user of this machine read and change all data through --port."
                    + " On Linux, the default is only this user and root.")
    private boolean allUsers;

    @Option(
            names = "--inspector-port",
            paramLabel = "PORT",
            defaultValue = "2180",
            description = "The port of the inspector. The default is ${DEFAULT-VALUE}.")
    private int inspectorPort;

    @Option(
            names = "--monitor",
            paramLabel = "HOST:PORT",
            description = "Lets a member answer /ready, /live and /metrics over HTTP, without credentials.")
    private @Nullable String monitorAddress;

    @Option(names = "--actions", description = "Lets the inspector change something, such as evict a holder.")
    private boolean actions;

    @Option(
            names = "--config-values",
            description = "Lets the inspector show the values of configurations, and with --actions edit them.")
    private boolean configValues;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if ((directory == null) != config.isGiven(parent.environment())) {
            throw new IllegalArgumentException(
                    "give either a directory, or the settings of a member with --config or in QUORATE_MEMBER_*");
        }
        if (directory != null && monitorAddress != null) {
            throw new IllegalArgumentException("--monitor needs the settings of a member instead of a directory");
        }
        try (Signals signals = new Signals()) {
            return directory == null ? serveAsMember() : serveAlone(directory, signals);
        }
    }

    private int serveAlone(Path data, Signals signals) throws IOException, InterruptedException {
        if (!Uris.hasData(data)) {
            parent.notices()
                    .say(data.toAbsolutePath() + " has no data, so a new server begins, and its tokens start low");
        }
        parent.announce("directory " + data.toAbsolutePath());
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.durable(data, 1).start();
                ZooKeeperPort clients = ensemble.openZooKeeperPort(restrict(ZooKeeperPortOptions.defaults()), port);
                Quorate quorate = Quorate.open(ensemble.backend());
                Inspector inspector = inspect(quorate)) {
            announce(clients.connectString(), inspector);
            signals.await();
        }
        return 0;
    }

    /** Ends if the member halts, so that a supervisor restarts the process. */
    private int serveAsMember() throws IOException {
        MemberOptions options = config.load(parent.environment());
        parent.announce("cluster " + options.cluster() + ", directory " + options.directory());
        if (options.zooKeeperPort().isEmpty() && options.zooKeeperTlsAddress().isEmpty()) {
            options = options.toBuilder()
                    .zooKeeperPort(port)
                    .zooKeeperOptions(restrict(options.zooKeeperOptions()))
                    .build();
        }
        try (EnsembleMember member = EnsembleMember.of(options);
                MonitorPort monitor = monitorAddress == null ? null : MonitorPort.open(monitorAddress, member);
                Quorate quorate = Quorate.builder().openLazily(member.start().backend());
                Inspector inspector = inspect(quorate)) {
            announce(member.zooKeeperAddress().orElseThrow(), inspector);
            if (monitor != null) {
                parent.messages().println("monitor: " + monitor.uri());
                parent.messages().flush();
            }
            while (member.status().condition() != MemberStatus.Condition.FAILED) {
                TimeUnit.SECONDS.sleep(1);
            }
            return ExitStatus.FAILED;
        } catch (InterruptedException e) {
            // A signal has arrived.
            return 0;
        }
    }

    /** Returns the options of a port that no setting has asked for. */
    private ZooKeeperPortOptions restrict(ZooKeeperPortOptions options) {
        return options.toBuilder().ownUserOnly(!allUsers).build();
    }

    private Inspector inspect(Quorate quorate) throws IOException {
        return Inspector.start(
                quorate,
                InspectorOptions.builder()
                        .port(inspectorPort)
                        .actions(actions)
                        .configValues(configValues)
                        .build());
    }

    private void announce(String address, Inspector inspector) {
        parent.output().line("clients: zookeeper://" + address, address);
        parent.messages().println("inspector: " + inspector.operatorUri());
        parent.messages().flush();
    }
}
