package io.quorate.cli.connect;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.cli.output.Notices;
import io.quorate.cli.output.Output;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import io.quorate.spi.Place;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * One run of the command, with the options that all subcommands have. A {@link Subcommand} asks it for a client of the
 * backend, and for the printers of results and messages. Used by the main thread.
 *
 * <p>A <i>place</i> is a backend together with a namespace. An operator may mistype either, so this class prints the
 * place, and refuses one that no application seems to use.
 */
public abstract class Invocation implements Runnable {

    /** The subcommands that connect to no backend. */
    private static final Set<String> LOCAL = Set.of("serve", "recover", "log");

    /** Opens clients, so that tests can use a quorum in their own process. */
    @FunctionalInterface
    public interface Opener {
        Quorate open(Quorate.Builder builder, String uri) throws InterruptedException;
    }

    private final Opener opener;
    private final Map<String, String> environment;
    private final SecuredBackends secured = new SecuredBackends();

    /** Whether the subcommand may set up a new backend, such as PostgreSQL's tables or an embedded directory. */
    private boolean createsSchema;

    /** How the subcommand treats an unused place. {@code HOLDING} stands for {@code lock} and {@code lead}. */
    private Access access = Access.EXISTING;

    @SuppressWarnings("NullAway.Init")
    private Notices notices;

    @Mixin
    private PlaceCheck placeCheck = new PlaceCheck();

    @Mixin
    private Credentials.OfSource credentials = new Credentials.OfSource();

    @Mixin
    private Operator operator = new Operator();

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Option(
            names = "--uri",
            scope = ScopeType.INHERIT,
            paramLabel = "URI",
            defaultValue = "${env:QUORATE_CLI_URI}",
            description = "The backend, such as postgresql://app@host/shop or zookeeper://host1:2181,host2:2181/shop."
                    + " member:FILE or member:DIRECTORY connects to a member that runs on this machine."
                    + " The default is the environment variable QUORATE_CLI_URI.")
    private @Nullable String uri;

    @Option(
            names = "--namespace",
            scope = ScopeType.INHERIT,
            paramLabel = "KEY",
            defaultValue = "${env:QUORATE_CLI_NAMESPACE:-/}",
            description = "The namespace of the application, if it has one."
                    + " The default is the environment variable QUORATE_CLI_NAMESPACE.")
    private String namespace = "/";

    @Option(
            names = "--owner",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            description = "The name that others see in a queue. The default is user@host:pid.")
    private @Nullable String owner;

    @Option(
            names = "--session-timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "How long the backend keeps a lock without a heartbeat. The default is ${DEFAULT-VALUE}.")
    private Duration sessionTimeout = Duration.ZERO;

    @Option(names = "--json", scope = ScopeType.INHERIT, description = "Prints JSON instead of tables.")
    private boolean json;

    protected Invocation(Opener opener, Map<String, String> environment) {
        this.environment = environment;
        this.opener = opener;
    }

    /** Runs the subcommand, and returns its exit status. */
    public int execute(ParseResult parsed) {
        String name = parsed.hasSubcommand() ? parsed.subcommand().commandSpec().name() : "";
        // The user of serve must not believe that these options protect its port. Map.of() ignores the environment.
        if (LOCAL.contains(name) && !credentials.with(Map.of()).isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "--tls-* and --digest-file are for clients, and have no effect on " + name);
        }
        if (name.equals("member") && (isGiven(parsed, "--uri") || isGiven(parsed, "--namespace"))) {
            throw new ParameterException(
                    spec.commandLine(), "member ignores --uri and --namespace; choose the cluster with --config");
        }
        List<CommandLine> lines = parsed.asCommandLineList();
        ParseResult subcommand = lines.get(lines.size() - 1).getParseResult();
        access = Access.of(subcommand);
        if (access == Access.HOLDING) {
            placeCheck.setHeld(new HeldName(subcommand.commandSpec().name(), subcommand.matchedPositionalValue(0, "")));
        }
        createsSchema = access.creates() && !subcommand.hasMatchedOption("--dry-run");
        try (secured;
                Notices opened = new Notices(messages(), parsed)) {
            notices = opened;
            return new RunLast().execute(parsed);
        } catch (RuntimeException e) {
            notices.sayPlace();
            secured.adviceFor(e).forEach(notices::say);
            throw e;
        }
    }

    private static boolean isGiven(ParseResult parsed, String option) {
        return parsed.asCommandLineList().stream()
                .anyMatch(line -> line.getParseResult().hasMatchedOption(option));
    }

    @Override
    public void run() {
        throw withoutSubcommand(spec);
    }

    /** Shows the usage, and returns the exception to throw. */
    static ParameterException withoutSubcommand(CommandSpec spec) {
        spec.commandLine().usage(spec.commandLine().getErr());
        return new ParameterException(spec.commandLine(), "name one of these subcommands");
    }

    /** Opens a client, names its place, and refuses one that looks wrong. The caller closes the client. */
    public Quorate open() throws InterruptedException {
        Quorate quorate = connect();
        try {
            announce(quorate.admin().placeName());
            placeCheck.check(quorate, access, notices);
            return quorate;
        } catch (Throwable e) {
            quorate.close();
            throw e;
        }
    }

    /** Opens a client as {@link #open} does. From now on, a signal prints the state of the change. */
    public Quorate openForChange() throws InterruptedException {
        notices.preparing();
        Quorate quorate = open();
        notices.closeOnSignal(quorate);
        return quorate;
    }

    /** Opens a client without a check of its place. */
    public Quorate connect() throws InterruptedException {
        String backendUri = Uris.deferringSetup(uri());
        Credentials given = credentials.with(environment);
        if (!opensByUri(backendUri, given)) {
            Backend backend = backend(backendUri, given);
            notices.setPlace(Place.nameOf(backend, Key.of(namespace)));
            return builder().open(backend);
        }
        try {
            return opener.open(builder(), backendUri);
        } catch (QuorateException e) {
            try (Backend unreached = Backends.create(backendUri)) {
                announce(Place.nameOf(unreached, Key.of(namespace)));
            }
            throw e;
        }
    }

    /** Names the place. Cron mails all output, so a holding command without a terminal names it only if it fails. */
    // The method main selects the console that is null without a terminal.
    @SuppressWarnings("SystemConsoleNull")
    public void announce(String place) {
        notices.setPlace(place);
        if (access != Access.HOLDING || System.console() != null) {
            notices.sayPlace();
        }
    }

    public Notices notices() {
        return notices;
    }

    /** Returns a client without a session, because a namespace refuses sessions during a restore or a move. */
    public Quorate openLazily() {
        return openLazily(uri());
    }

    /** Returns a client as {@link #openLazily()} does, whose sessions create no ZooKeeper node before they write. */
    public Quorate openWithoutSetup() {
        return openLazily(Uris.deferringSetup(uri()));
    }

    /** Returns whether a session would create the path of the URI. */
    public boolean hasZooKeeperPath() {
        return uri().matches("(?i)zookeeper://[^/?]*/[^?].*");
    }

    private Quorate openLazily(String backendUri) {
        Credentials given = credentials.with(environment);
        Quorate quorate = opensByUri(backendUri, given)
                ? builder().openLazily(backendUri)
                : builder().openLazily(backend(backendUri, given));
        announce(quorate.admin().placeName());
        return quorate;
    }

    /** Returns whether the library may open a URI itself. It would start the member of a {@code member:} URI. */
    public static boolean opensByUri(String backendUri, Credentials given) {
        return given.isEmpty() && !Backends.startsMember(backendUri);
    }

    /** Creates a backend that does not {@linkplain #opensByUri open by its URI}. It is closed when the command ends. */
    public Backend backend(String backendUri, Credentials given) {
        return secured.create(backendUri, given);
    }

    public Map<String, String> environment() {
        return environment;
    }

    public boolean hasUri() {
        return uri != null && !uri.isEmpty();
    }

    private String uri() {
        if (uri == null || uri.isEmpty()) {
            throw new IllegalArgumentException("name the backend with --uri or in QUORATE_CLI_URI,"
                    + " for example postgresql://app@localhost/shop or zookeeper://localhost:2181/shop");
        }
        return Uris.flushing(createsSchema ? uri : Uris.existing(uri));
    }

    private Quorate.Builder builder() {
        // The client must not mark the namespace as used: a mistyped one would look right from then on.
        return Quorate.builder()
                .ownerName(owner == null ? defaultOwner() : owner)
                .namespace(Key.of(namespace))
                .marksNamespace(false)
                .operator(operator.name(), operator.reason())
                .sessionTimeout(sessionTimeout);
    }

    public Operator operator() {
        return operator;
    }

    public Duration sessionTimeout() {
        return sessionTimeout;
    }

    /** Returns the printer of results. */
    public Output output() {
        return new Output(spec.commandLine().getOut(), json);
    }

    /** Returns the writer for messages to people. */
    public PrintWriter messages() {
        return spec.commandLine().getErr();
    }

    private static String defaultOwner() {
        String host;
        try {
            host = InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            host = "localhost";
        }
        return System.getProperty("user.name") + "@" + host + ":"
                + ProcessHandle.current().pid();
    }
}
