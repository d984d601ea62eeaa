package io.quorate.cli;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.breaker.CircuitBreaker.ManualOverride.Mode;
import io.quorate.recipe.AuditedAction;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import io.quorate.spi.Place;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The command {@code quorate}, with the options that all its subcommands have. */
@Command(
        name = "quorate",
        description = "Runs commands under a lock, shows who holds what, changes configurations, and takes backups.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        scope = ScopeType.INHERIT,
        subcommands = {
            LockCommand.class,
            LeadCommand.class,
            WhoCommand.class,
            EvictCommand.class,
            JobCommand.class,
            BreakerCommand.class,
            ShardsCommand.class,
            GroupsCommand.class,
            ServicesCommand.class,
            TaskCommand.class,
            SessionCommand.class,
            ConfigCommand.class,
            AuditCommand.class,
            TreeCommand.class,
            MembersCommand.class,
            MemberCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            MoveCommand.class,
            RecoverCommand.class,
            InspectCommand.class,
            ServeCommand.class,
            LogCommand.class,
            GenerateCompletion.class
        })
public final class QuorateCommand implements Runnable {

    /** The exit status if the lock was lost, or was about to be, before the command was seen to end. */
    static final int LOST = 123;

    /** The exit status if the lock was not free in time. */
    static final int NOT_ACQUIRED = 124;

    /** The exit status of wrong usage and of failures of this program, as that of {@code timeout}. */
    static final int FAILED = 125;

    /** The exit status if the command to run was not found, as that of a shell. */
    static final int NOT_FOUND = 127;

    /** The subcommands that run until they are stopped, and log warnings in the meantime. */
    private static final Set<String> SERVERS = Set.of("inspect", "serve");

    /** The subcommands that connect to no backend. */
    private static final Set<String> LOCAL = Set.of("serve", "recover", "log");

    /** Opens clients, so that tests can use a quorum in their own process. */
    @FunctionalInterface
    interface Opener {
        Quorate open(Quorate.Builder builder, String uri) throws InterruptedException;
    }

    private final Opener opener;
    private final Map<String, String> environment;
    private final SecuredBackends secured = new SecuredBackends();
    private boolean createsSchema;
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

    QuorateCommand(Opener opener, Map<String, String> environment) {
        this.environment = environment;
        this.opener = opener;
    }

    /** Runs the command and ends the process with its exit status. */
    public static void main(String[] args) {
        // Otherwise Java 22 to 24 report a console even without a terminal.
        System.setProperty("jdk.console", "java.base");
        CommandLine line = commandLine(Quorate.Builder::open);
        if (Charset.defaultCharset().equals(StandardCharsets.US_ASCII)) {
            // Cron and systemd set no locale, and Java would print a question mark for each other character.
            line.setOut(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
        }
        line.setExecutionStrategy(parsed -> {
            refuseUndecodable(parsed);
            configureLog(parsed);
            return line.<QuorateCommand>getCommand().execute(parsed);
        });
        System.exit(line.execute(args));
    }

    private int execute(ParseResult parsed) {
        String name = parsed.hasSubcommand() ? parsed.subcommand().commandSpec().name() : "";
        // The user of serve must not believe that these options protect its port.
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
            throw e;
        }
    }

    private static boolean isGiven(ParseResult parsed, String option) {
        return parsed.asCommandLineList().stream()
                .anyMatch(line -> line.getParseResult().hasMatchedOption(option));
    }

    /** Java replaces bytes that are no text in the locale, so that a command or a value would change in silence. */
    private static void refuseUndecodable(ParseResult parsed) {
        if (parsed.originalArgs().stream().anyMatch(argument -> argument.contains("\uFFFD"))) {
            throw new ParameterException(
                    parsed.commandSpec().commandLine(),
                    "an argument is not valid text in this locale; write it in UTF-8 and set LC_ALL=C.UTF-8");
        }
    }

    /** Chooses what is logged, unless the user has set a level. Called before there is a logger. */
    private static void configureLog(ParseResult parsed) {
        if (System.getProperty("org.slf4j.simpleLogger.defaultLogLevel") != null) {
            return;
        }
        // Failures are reported once, in words. The log of the ZooKeeper client would bury them.
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
        // The operator must learn of an action that has left no record.
        System.setProperty("org.slf4j.simpleLogger.log." + AuditedAction.class.getName(), "warn");
        if (parsed.hasSubcommand()
                && SERVERS.contains(parsed.subcommand().commandSpec().name())) {
            System.setProperty("org.slf4j.simpleLogger.log.io.quorate", "warn");
            System.setProperty("org.slf4j.simpleLogger.showDateTime", "true");
            System.setProperty("org.slf4j.simpleLogger.dateTimeFormat", "yyyy-MM-dd HH:mm:ss");
        }
    }

    static CommandLine commandLine(Opener opener) {
        return commandLine(opener, System.getenv());
    }

    static CommandLine commandLine(Opener opener, Map<String, String> environment) {
        QuorateCommand command = new QuorateCommand(opener, environment);
        CommandLine line = new CommandLine(command);
        line.setExecutionStrategy(command::execute);
        // By default, picocli replaces an argument such as @body.json by the words in that file.
        line.setExpandAtFiles(false);
        line.registerConverter(Duration.class, Times::parse);
        line.registerConverter(Mode.class, QuorateCommand::mode);
        line.registerConverter(ConfigFormat.class, ConfigFormat::parse);
        line.setParameterExceptionHandler((e, args) -> {
            CommandLine wrong = e.getCommandLine();
            wrong.getErr().println("quorate: " + Output.escaped(String.valueOf(e.getMessage())));
            UnmatchedArgumentException.printSuggestions(e, wrong.getErr());
            wrong.getErr().println("'" + wrong.getCommandSpec().qualifiedName() + " --help' shows the usage");
            return FAILED;
        });
        line.setExecutionExceptionHandler((e, failed, parsed) -> {
            Throwable cause = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
            boolean isExpected = cause instanceof QuorateException
                    || cause instanceof IllegalArgumentException
                    || cause instanceof UnsupportedOperationException
                    || (cause instanceof IOException && !(cause instanceof FileSystemException))
                    || cause instanceof UncheckedIOException;
            failed.getErr()
                    .println("quorate: " + Output.escaped(String.valueOf(isExpected ? cause.getMessage() : cause)));
            return FAILED;
        });
        return line;
    }

    /** Shows the usage, and returns the exception to throw. */
    static ParameterException withoutSubcommand(CommandSpec spec) {
        spec.commandLine().usage(spec.commandLine().getErr());
        return new ParameterException(spec.commandLine(), "name one of these subcommands");
    }

    private static Mode mode(String text) {
        try {
            return Mode.valueOf(text.toUpperCase(Locale.ROOT).replace('-', '_'));
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(
                    "'" + text + "' is not a mode; write forced-open, disabled or metrics-only");
        }
    }

    @Override
    public void run() {
        throw QuorateCommand.withoutSubcommand(spec);
    }

    /** Opens a client, names its place, and refuses one that looks wrong. The caller closes the client. */
    Quorate open() throws InterruptedException {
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
    Quorate openForChange() throws InterruptedException {
        notices.preparing();
        Quorate quorate = open();
        notices.closeOnSignal(quorate);
        return quorate;
    }

    /** Opens a client without a check of its place. */
    Quorate connect() throws InterruptedException {
        String backendUri = Uris.deferringSetup(uri());
        Credentials given = credentials.with(environment);
        try {
            return given.isEmpty()
                    ? opener.open(builder(), backendUri)
                    : builder().open(backend(backendUri, given));
        } catch (QuorateException e) {
            try (Backend unreached = Backends.create(backendUri)) {
                announce(Place.nameOf(unreached, Key.of(namespace)));
            }
            throw e;
        }
    }

    /** Names the place. Cron mails all output, so a holding command without a terminal names it only if it fails. */
    @SuppressWarnings("SystemConsoleNull") // The method main selects the console that is null without a terminal.
    void announce(String place) {
        notices.setPlace(place);
        if (access != Access.HOLDING || System.console() != null) {
            notices.sayPlace();
        }
    }

    Notices notices() {
        return notices;
    }

    /** Returns a client without a session, because a namespace refuses sessions during a restore or a move. */
    Quorate openLazily() {
        return openLazily(uri());
    }

    /** Returns a client as {@link #openLazily()} does, whose sessions create no ZooKeeper node before they write. */
    Quorate openWithoutSetup() {
        return openLazily(Uris.deferringSetup(uri()));
    }

    /** Returns whether a session would create the path of the URI. */
    boolean hasZooKeeperPath() {
        return uri().matches("(?i)zookeeper://[^/?]*/[^?].*");
    }

    private Quorate openLazily(String backendUri) {
        Credentials given = credentials.with(environment);
        Quorate quorate =
                given.isEmpty() ? builder().openLazily(backendUri) : builder().openLazily(backend(backendUri, given));
        announce(quorate.admin().placeName());
        return quorate;
    }

    /** Creates a backend with credentials. It is closed when the command ends. */
    Backend backend(String backendUri, Credentials given) {
        return secured.create(backendUri, given);
    }

    Map<String, String> environment() {
        return environment;
    }

    boolean hasUri() {
        return uri != null && !uri.isEmpty();
    }

    private String uri() {
        if (uri == null || uri.isEmpty()) {
            throw new IllegalArgumentException("name the backend with --uri or in QUORATE_CLI_URI,"
                    + " for example postgresql://app@localhost/shop or zookeeper://localhost:2181/shop");
        }
        return createsSchema ? uri : Uris.existing(uri);
    }

    private Quorate.Builder builder() {
        return Quorate.builder()
                .ownerName(owner == null ? defaultOwner() : owner)
                .namespace(Key.of(namespace))
                .marksNamespace(false)
                .operator(operator.name(), operator.reason())
                .sessionTimeout(sessionTimeout);
    }

    Operator operator() {
        return operator;
    }

    Duration sessionTimeout() {
        return sessionTimeout;
    }

    /** Returns the printer of results. */
    Output output() {
        return new Output(spec.commandLine().getOut(), json);
    }

    /** Returns the writer for messages to people. */
    PrintWriter messages() {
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
